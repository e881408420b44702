package member

import (
	"crypto/tls"
	"fmt"
	"sync"
	"time"
)

// ShareSessions has a server resume the TLS sessions of all members' servers that do the
// same. After a switch thousands of clients connect at once, and a handshake that resumes takes a third less. The
// keys for it follow from the cluster's, and change each day of UTC; a session is good until the end of
// the next one.
func (k *Keys) ShareSessions(c *tls.Config, now func() time.Time) {
	s := &sessions{keys: k, now: now}
	c.WrapSession = func(cs tls.ConnectionState, state *tls.SessionState) ([]byte, error) {
		return s.today().EncryptTicket(cs, state)
	}
	c.UnwrapSession = func(ticket []byte, cs tls.ConnectionState) (*tls.SessionState, error) {
		return s.today().DecryptTicket(ticket, cs)
	}
}

type sessions struct {
	keys *Keys
	now  func() time.Time

	mu      sync.Mutex // guards what follows
	day     int64
	tickets *tls.Config // has the keys of that day, and nothing else
}

// today returns the configuration that seals by today's key, and opens what the neighbouring
// days have sealed: the members' clocks differ.
func (s *sessions) today() *tls.Config {
	day := s.now().Unix() / int64(24*time.Hour/time.Second)
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.tickets == nil || s.day != day {
		var keys [][32]byte
		for _, d := range []int64{day, day - 1, day + 1} {
			keys = append(keys, s.keys.Derive(fmt.Sprint("TLS sessions of day ", d)))
		}
		s.day, s.tickets = day, &tls.Config{MinVersion: tls.VersionTLS12}
		s.tickets.SetSessionTicketKeys(keys)
	}
	return s.tickets
}
