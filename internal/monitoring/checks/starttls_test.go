package checks

import (
	"bytes"
	"crypto/tls"
	"io"
	"testing"
)

func TestStartTLS(t *testing.T) {
	t.Parallel()
	s, cert, _ := serveTLS(t, nil)
	const secure = `^ok .*certificate_days=\d{4}`
	for _, c := range []struct {
		fields, want string
		replies      []string // the greeting, then one for each request
	}{
		{"smtp, banner: ^220-mail", secure, []string{"220-mail\r\n220 ready\r\n", "250-mail\r\n250 STARTTLS\r\n", "220 go\r\n"}},
		{"smtp", `^critical .*454 no TLS`, []string{"220 mail\r\n", "250 mail\r\n", "454 no TLS\r\n"}},
		{"smtp", `^critical .*554`, []string{"554 no service\r\n"}},
		{"imap", secure, []string{"* OK ready\r\n", "* OK still here\r\na OK go\r\n"}},
		{"imap", `^critical .*a BAD`, []string{"* OK ready\r\n", "a BAD unknown\r\n"}},
		{"pop3", secure, []string{"+OK\r\n", "+OK\r\n"}},
		{"pop3", `^critical .*-ERR`, []string{"+OK\r\n", "-ERR\r\n"}},
		{"ftp", secure, []string{"220-Welcome\r\nto us\r\n220 ready\r\n", "234 go\r\n"}},
		{"nntp", secure, []string{"201 news\r\n", "382 go\r\n"}},
		{"sieve", secure, []string{"\"STARTTLS\"\r\nOK\r\n", "OK\r\n"}},
		{"postgres", secure, []string{"", "S"}},
		{"postgres", `^critical .*does not offer`, []string{"", "N"}},
		{"ldap", secure, []string{"", "\x30\x84\x00\x00\x00\x0c\x02\x01\x01\x78\x07\x0a\x01\x00\x04\x00\x04\x00"}},
		{"ldap", `^critical .*does not offer`, []string{"", "\x30\x0c\x02\x01\x01\x78\x07\x0a\x01\x02\x04\x00\x04\x00"}},
	} {
		l := listen(t)
		go func() {
			conn, err := l.Accept()
			if err != nil {
				return
			}
			defer conn.Close()
			for i, reply := range c.replies {
				if i > 0 {
					_, _ = conn.Read(make([]byte, 100))
				}
				_, _ = io.WriteString(conn, reply)
			}
			_, _ = io.Copy(io.Discard, tls.Server(conn, s.TLS))
		}()
		expect(t, c.want, "tcp: {port: %d, ca: %q, starttls: %s}", portOf(l.Addr()), cert, c.fields)
	}
}

func FuzzReadBER(f *testing.F) {
	f.Add([]byte("\x30\x84\x00\x00\x00\x01x"))
	f.Fuzz(func(t *testing.T, b []byte) {
		if content, err := readBER(bytes.NewReader(b)); len(content) > maxDialogue || err == nil && !bytes.Contains(b, content) {
			t.Errorf("got %q", content)
		}
	})
}
