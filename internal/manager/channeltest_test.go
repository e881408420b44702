package manager_test

import (
	"fmt"
	"net"
	"net/textproto"
	"regexp"
	"testing"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource/warning"
)

// mailServer accepts every mail after its greeting, and returns its address.
func (s *site) mailServer(greeting string) string {
	l, err := new(net.ListenConfig).Listen(s.t.Context(), "tcp", "127.0.0.1:0")
	s.must(err)
	s.t.Cleanup(func() { _ = l.Close() })
	go func() {
		for conn, err := l.Accept(); err == nil; conn, err = l.Accept() {
			c := textproto.NewConn(conn)
			_ = c.PrintfLine("%s", greeting)
			for line, err := c.ReadLine(); err == nil; line, err = c.ReadLine() {
				if line == "DATA" {
					_ = c.PrintfLine("354 send it")
					_, _ = c.ReadDotBytes()
				}
				_ = c.PrintfLine("250 ok")
			}
			_ = c.Close()
		}
	}()
	return l.Addr().String()
}

func TestChannelTestNamesAFailedMailServer(t *testing.T) {
	t.Parallel()
	s := newPair(t)
	at := s.leader(futago.MemberA)
	bad, good := s.mailServer("554-out of\x01\r\n554 service"), s.mailServer("220 ready")
	for first, want := range map[string]string{
		bad:  "^mail server " + bad + " failed: .*554.*service.*; mail server " + good + " accepted the message$",
		good: "^$",
	} {
		channel := fmt.Sprintf(`{"name":"team","mail":{"servers":[%q,%q],"from":"f@example.com","to":["t@example.com"]}}`, first, good)
		s.rest(at, 200, "PUT", "/channels/team", channel)
		for path, body := range map[string]string{"/channels/team/test": "", "/channel-tests": channel} {
			if _, h := s.rest(at, 204, "POST", path, body); !regexp.MustCompile(want).MatchString(h.Get(warning.Header)) {
				t.Errorf("%s: got %q, want %s", path, h.Get(warning.Header), want)
			}
		}
	}
}
