"""Serves SMTP in plain text, with STARTTLS and over TLS, and prints a line per mail."""
import asyncio
import base64
import email.policy
import ssl
import sys

from aiosmtpd.smtp import SMTP, AuthResult


class Handler:
    full = {"full@example.com"}
    limits = ["550 5.4.5 Daily user sending limit exceeded", "432 4.3.2 Concurrent connections limit exceeded", "554 5.6.0 Bad content"]

    async def auth_XOAUTH2(self, server, args):
        ok = base64.b64decode(args[1]) == b"user=u\x01auth=Bearer tok\x01\x01"
        return AuthResult(success=ok, handled=False, auth_data="token")

    async def handle_RCPT(self, server, session, envelope, address, options):
        if address.startswith("gone@"):
            return "550 no such user"
        if address in self.full:
            self.full.remove(address)
            return "552 5.2.2 mailbox full"
        if address.startswith("strict@") and "." not in session.host_name:
            return "504 need a fully qualified host name"
        envelope.rcpt_tos.append(address)
        return "250 OK"

    async def handle_DATA(self, server, session, envelope):
        mail = email.message_from_bytes(envelope.content, policy=email.policy.default)
        links = [line for line in mail.get_content().splitlines() if line.startswith("Acknowledge: ")]
        if "limited@example.com" in envelope.rcpt_tos and self.limits:
            return self.limits.pop(0)
        if "picky@example.com" in envelope.rcpt_tos:
            return "554 refused for " + " ".join(links)
        print(session.auth_data or "none", *envelope.rcpt_tos, mail["Message-ID"], mail["Bcc"], mail["Subject"].strip(), *links, sep="|")
        return "250 OK"


def password(server, session, envelope, mechanism, login):
    return AuthResult(success=tuple(login) == (b"u", b"pw"), handled=False, auth_data="password")


async def listen(starttls, tls):
    server = await asyncio.get_running_loop().create_server(
        lambda: SMTP(Handler(), hostname="localhost", tls_context=starttls, authenticator=password, auth_require_tls=tls is None),
        "127.0.0.1", 0, ssl=tls)
    return "'%s:%d'" % server.sockets[0].getsockname()


async def main():
    sys.stdout.reconfigure(encoding="utf-8")
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(sys.argv[1])
    print(await listen(None, None), await listen(context, None), await listen(None, context))
    await asyncio.Event().wait()


asyncio.run(main())
