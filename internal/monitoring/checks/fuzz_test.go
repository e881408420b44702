package checks

import (
	"bytes"
	"io"
	"net"
	"testing"
	"unicode/utf8"

	"github.com/futago/futago/internal/text/webpage"
)

func FuzzResponse(f *testing.F) {
	f.Add([]byte("# TYPE up counter\nup{job=\"a\"} 1 17\n"), "text/plain; version=0.0.4")
	f.Add([]byte("<meta charset=shift_jis>\x82\xa0"), "text/html")
	f.Add([]byte("\xff\xfea\x00"), "text/html; charset=utf-16")
	f.Fuzz(func(t *testing.T, body []byte, contentType string) {
		series, _, _ := parseSeries(body, "up")
		for _, s := range series {
			seriesKey(s.Labels, map[string]string{"job": "a"})
		}
		page := webpage.Page{Type: contentType}
		if err := page.Decode(body); err == nil && !utf8.ValidString(page.Text) {
			t.Errorf("decoded as %q", page.Text)
		}
	})
}

// recorded is a server that says the same whatever it is told.
type recorded struct {
	net.Conn
	replies io.Reader
}

func (r recorded) Read(p []byte) (int, error) { return r.replies.Read(p) }
func (recorded) Write(p []byte) (int, error)  { return len(p), nil }
func (recorded) LocalAddr() net.Addr          { return &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)} }

func FuzzStartTLS(f *testing.F) {
	for _, replies := range []string{"220 mail\r\n250-a\r\n250 STARTTLS\r\n220 go\r\n", "* OK\r\na OK\r\n", "+OK\r\n+OK\r\n", "OK\r\nOK\r\n", "S", "0\x0c\x02\x01\x01x\x07\n\x01\x00\x04\x00\x04\x00"} {
		f.Add([]byte(replies))
	}
	f.Fuzz(func(t *testing.T, replies []byte) {
		for _, protocol := range []string{"smtp", "lmtp", "imap", "pop3", "ftp", "nntp", "sieve", "ldap", "postgres"} {
			if _, err := startTLS(recorded{replies: bytes.NewReader(replies)}, protocol); err == nil && len(replies) == 0 {
				t.Errorf("%s starts without a reply", protocol)
			}
		}
	})
}
