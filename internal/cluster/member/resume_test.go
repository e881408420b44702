package member_test

import (
	"crypto/tls"
	"net"
	"testing"
	"time"

	"github.com/futago/futago/internal/cluster/enrol"
	"github.com/futago/futago/internal/cluster/member"
)

// TestShareSessions has an agent go from one manager to the other, and to a stranger.
func TestShareSessions(t *testing.T) {
	d := initA(t, "127.0.0.1:7700")
	ca := agentCA(t, d)
	today := time.Now()
	server := func(k *member.Keys, at time.Time) *tls.Config {
		c := k.ServerTLS()
		c.ClientAuth, c.ClientCAs = tls.RequestClientCert, ca.Pool()
		k.ShareSessions(c, func() time.Time { return at })
		return c
	}
	a, b := server(d.Keys(), today), server(d.Keys(), today.Add(24*time.Hour))
	client := enrol.PinnedTLS(d.Keys().Pin())
	client.Certificates = []tls.Certificate{agent(t, ca, today.Add(time.Hour))}
	for _, st := range []struct {
		name    string
		to      *tls.Config
		resumes bool
	}{
		{"the first", a, false},
		{"the same manager", a, true},
		{"the other one, a day ahead", b, true},
		{"back", a, true},
		{"two days later", server(d.Keys(), today.Add(48*time.Hour)), false},
	} {
		got := seenBy(t, client, st.to)
		if got.DidResume != st.resumes || len(got.PeerCertificates) != 1 {
			t.Errorf("%s: resumed %v, and the manager sees %d certificates", st.name, got.DidResume, len(got.PeerCertificates))
		}
		if id, err := ca.Verify(got.PeerCertificates, today); id != "web1" {
			t.Errorf("%s: the agent is %q, %v", st.name, id, err)
		}
	}
}

// seenBy makes a connection, and returns what the server knows of it.
func seenBy(t *testing.T, client, server *tls.Config) tls.ConnectionState {
	t.Helper()
	ln, err := net.Listen("tcp", "127.0.0.1:0") //nolint:noctx // at once
	if err != nil {
		t.Fatal(err)
	}
	defer ln.Close()
	seen := make(chan tls.ConnectionState, 1)
	go func() {
		defer close(seen)
		c, err := ln.Accept()
		if err != nil {
			return
		}
		defer c.Close()
		s := tls.Server(c, server)
		if _, err := s.Write([]byte("x")); err == nil {
			seen <- s.ConnectionState()
		}
	}()
	c, err := (&tls.Dialer{Config: client}).DialContext(t.Context(), "tcp", ln.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	var b [1]byte
	if _, err := c.Read(b[:]); err != nil { // the session's ticket comes before it
		t.Fatal(err)
	}
	return <-seen
}
