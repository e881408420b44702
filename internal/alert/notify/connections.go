package notify

import (
	"net/http"
	"time"
)

const (
	// connectionIdle is how long a connection waits for its channel's next message. Receivers wait longer,
	// so no request meets a connection that they are closing.
	connectionIdle = time.Second
	// idleConnections covers the attempts that a channel makes at once.
	idleConnections = 8
)

// connections are those of one channel, and the settings that they were made with.
type connections struct {
	ca        string
	timeout   time.Duration
	transport *http.Transport
}

// httpClient follows no redirect: that would turn a POST into a GET and report success.
func (s *Sender) httpClient(c *Channel) *http.Client {
	return &http.Client{
		Transport:     s.transportOf(c),
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}
}

func (s *Sender) transportOf(c *Channel) *http.Transport {
	s.connectionsMu.Lock()
	defer s.connectionsMu.Unlock()
	kept := s.connections[c.Name]
	isCurrent := kept.transport != nil && kept.ca == c.CA && kept.timeout == c.timeout()
	if isCurrent {
		return kept.transport
	}
	transport := &http.Transport{
		DialContext:         s.Dial,
		TLSClientConfig:     c.tlsConfig(""),
		TLSHandshakeTimeout: c.timeout() + time.Second, // a handshake outlives a request that has timed out
		IdleConnTimeout:     connectionIdle,
		MaxIdleConnsPerHost: idleConnections,
	}
	if s.Dial == nil {
		transport.Proxy = http.ProxyFromEnvironment
	}
	if s.connections == nil || len(s.connections) > maxChannels { // some are of removed channels
		s.connections = map[string]connections{}
	}
	s.connections[c.Name] = connections{ca: c.CA, timeout: c.timeout(), transport: transport}
	return transport
}
