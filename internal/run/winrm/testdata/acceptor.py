"""The server's side of Kerberos, with MIT's GSSAPI. Each line is a JSON request or reply."""
import base64
import json
import sys

import gssapi
from gssapi.raw import IOV, IOVBufferType, unwrap_iov, wrap_iov

for line in sys.stdin:
    operation, *parts = (base64.b64decode(part) for part in json.loads(line))
    if operation == b"accept":
        context = gssapi.SecurityContext(usage="accept")
        reply = [context.step(parts[0])]
    elif operation == b"wrap":
        iov = IOV(IOVBufferType.header, parts[0], std_layout=False)
        wrap_iov(context, iov)
        reply = [iov[0].value, iov[1].value]
    else:
        iov = IOV((IOVBufferType.header, False, parts[0]), parts[1], std_layout=False)
        unwrap_iov(context, iov)
        reply = [iov[1].value]
    print(json.dumps([base64.b64encode(part).decode() for part in reply]), flush=True)
