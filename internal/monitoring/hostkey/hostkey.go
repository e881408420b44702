// Package hostkey reads the key of an SSH server without signing in.
package hostkey

import (
	"bytes"
	"errors"
	"io"
	"net"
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

// Read returns the server's first line and the fingerprint of its key, as ssh-keygen prints it.
// It uses the connection's deadline, and closes it. The line is also valid with an error.
func Read(conn net.Conn) (greeting, fingerprint string, _ error) {
	var line []byte
	for next := []byte{0}; len(line) < maxGreeting && next[0] != '\n'; line = append(line, next[0]) {
		if _, err := io.ReadFull(conn, next); err != nil {
			return strings.TrimSpace(string(line)), "", err
		}
	}
	keys := make(chan string, 1)
	current, old := ssh.SupportedAlgorithms(), ssh.InsecureAlgorithms() // nothing secret is sent, and old devices have no others
	config := &ssh.ClientConfig{
		Config: ssh.Config{
			KeyExchanges: append(current.KeyExchanges, old.KeyExchanges...), Ciphers: append(current.Ciphers, old.Ciphers...), MACs: append(current.MACs, old.MACs...),
		},
		// The order is fixed and has no certificates, so that a server always shows the same key.
		HostKeyAlgorithms: []string{
			ssh.KeyAlgoED25519, ssh.KeyAlgoECDSA256, ssh.KeyAlgoECDSA384, ssh.KeyAlgoECDSA521, ssh.KeyAlgoRSASHA512, ssh.KeyAlgoRSASHA256, ssh.KeyAlgoRSA,
		},
		HostKeyCallback: func(_ string, _ net.Addr, key ssh.PublicKey) error {
			keys <- ssh.FingerprintSHA256(key)
			return errEnough
		},
	}
	_, _, _, err := ssh.NewClientConn(replayed{conn, io.MultiReader(bytes.NewReader(line), conn)}, "", config)
	select {
	case fingerprint = <-keys:
		err = nil
	default:
	}
	return strings.TrimSpace(string(line)), fingerprint, err
}
