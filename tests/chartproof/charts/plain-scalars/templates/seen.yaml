date: 2026-11-23
time: 22:22
power: 1e3
octal: 0777
newOctal: 0o17
notOctal: 089
binary: 0b101
hex: 0x1F
grouped: 1_000
version: 1.10
yes: no
n: y
words: yes or no
tilde: ~
equals: [=, "="]
