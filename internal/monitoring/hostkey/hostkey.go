// Package hostkey reads the keys of an SSH server without signing in.
package hostkey

import (
	"bytes"
	"cmp"
	"errors"
	"io"
	"net"
	"slices"
	"strings"

	"golang.org/x/crypto/ssh"
)

// maxGreeting is the longest identification line of RFC 4253.
const maxGreeting = 255

// replayed is a connection whose first line has been read once.
type replayed struct {
	net.Conn
	reader io.Reader
}

func (r replayed) Read(b []byte) (int, error) { return r.reader.Read(b) }

var errEnough = errors.New("the key is known")

// Key is a host key. Its fingerprint is as ssh-keygen prints it.
type Key struct{ Type, Fingerprint string }

// Server is what a server has shown.
type Server struct {
	Greeting string // its first line
	Keys     []Key
}

// Connect calls talk with a new connection that has a deadline, and returns its error.
type Connect func(talk func(net.Conn) error) error

// Read reads keys until one is enough or the server has no other. Each takes a connection. A key of
// the preferred type, if any, comes first. The server is also valid with an error, but may have more keys.
func Read(connect Connect, preferred string, enough func(Key) bool) (s Server, _ error) {
	// The order is fixed and has no certificates, so that a server always shows the same key first.
	types := []string{ssh.KeyAlgoED25519, ssh.KeyAlgoECDSA256, ssh.KeyAlgoECDSA384, ssh.KeyAlgoECDSA521, ssh.KeyAlgoRSA}
	if preferred != "" {
		types = slices.Insert(types, 0, preferred)
	}
	for range len(types) {
		var greeting string
		var key Key
		var exchange error
		err := connect(func(conn net.Conn) error {
			greeting, key, exchange = readOne(conn, types)
			return nil
		})
		s.Greeting = cmp.Or(s.Greeting, greeting)
		_, noCommonType := errors.AsType[*ssh.AlgorithmNegotiationError](exchange)
		if noCommonType && len(s.Keys) > 0 {
			break
		}
		if key == (Key{}) {
			return s, cmp.Or(err, exchange)
		}
		s.Keys = append(s.Keys, key)
		types = slices.DeleteFunc(types, func(t string) bool { return t == key.Type })
		if enough(key) || len(types) == 0 {
			break
		}
	}
	return s, nil
}

// readOne returns the server's first line, also with an error, and its key of the first type that it has.
func readOne(conn net.Conn, types []string) (greeting string, key Key, _ error) {
	var line []byte
	for next := []byte{0}; len(line) < maxGreeting && next[0] != '\n'; line = append(line, next[0]) {
		if _, err := io.ReadFull(conn, next); err != nil {
			return strings.TrimSpace(string(line)), Key{}, err
		}
	}
	keys := make(chan Key, 1)
	current, old := ssh.SupportedAlgorithms(), ssh.InsecureAlgorithms() // nothing secret is sent, and old devices have no others
	config := &ssh.ClientConfig{
		KeyExchanges: append(current.KeyExchanges, old.KeyExchanges...), Ciphers: append(current.Ciphers, old.Ciphers...), MACs: append(current.MACs, old.MACs...),
		HostKeyCallback: func(_ string, _ net.Addr, shown ssh.PublicKey) error {
			keys <- Key{shown.Type(), ssh.FingerprintSHA256(shown)}
			return errEnough
		},
	}
	for _, t := range types {
		if t == ssh.KeyAlgoRSA {
			config.HostKeyAlgorithms = append(config.HostKeyAlgorithms, ssh.KeyAlgoRSASHA512, ssh.KeyAlgoRSASHA256)
		}
		config.HostKeyAlgorithms = append(config.HostKeyAlgorithms, t)
	}
	_, _, _, err := ssh.NewClientConn(replayed{conn, io.MultiReader(bytes.NewReader(line), conn)}, "", config)
	select {
	case key = <-keys:
		err = nil
	default:
	}
	return strings.TrimSpace(string(line)), key, err
}
