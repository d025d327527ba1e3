package main

import (
	"fmt"
	"io"
	"net"
	"os"
)

// listener returns the listening socket that this process inherited.
//
// A socket stays in the network namespace that created it, so the host can reach the isolated node
// on this one port.
func listener(file *os.File) (net.Listener, error) {
	defer file.Close()
	socket, err := net.FileListener(file)
	if err != nil {
		return nil, fmt.Errorf("%s is not a listening socket: %w", file.Name(), err)
	}
	return socket, nil
}

// forward proxies every accepted connection to the address.
func forward(socket net.Listener, address string) {
	for {
		outside, err := socket.Accept()
		if err != nil {
			fmt.Fprintln(os.Stderr, "forward:", err)
			return
		}
		go join(outside, address)
	}
}

// join copies in both directions until both are done. A half-closed peer may still expect a reply.
func join(outside net.Conn, address string) {
	defer outside.Close()
	inside, err := net.Dial("tcp", address)
	if err != nil {
		return
	}
	defer inside.Close()
	answered := make(chan struct{})
	go func() {
		defer close(answered)
		pass(inside, outside)
	}()
	pass(outside, inside)
	<-answered
}

// pass copies one direction until EOF, then half-closes the destination.
func pass(from, to net.Conn) {
	_, _ = io.Copy(to, from)
	_ = to.(*net.TCPConn).CloseWrite()
}
