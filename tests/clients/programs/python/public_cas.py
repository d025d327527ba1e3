"""Prints how many CAs an HTTPS request trusts, with httpx or the standard library."""

import ssl

import httpx

contexts = httpx.create_ssl_context(), ssl.create_default_context()
print("trusts", min(len(context.get_ca_certs()) for context in contexts))
