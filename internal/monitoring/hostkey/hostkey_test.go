package hostkey

import (
	"crypto/ed25519"
	"net"
	"testing"

	"golang.org/x/crypto/ssh"
)

func TestRead(t *testing.T) {
	signer, err := ssh.NewSignerFromKey(ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize)))
	if err != nil {
		t.Fatal(err)
	}
	l, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	go func() {
		config := &ssh.ServerConfig{NoClientAuth: true, ServerVersion: "SSH-2.0-test"}
		config.AddHostKey(signer)
		if c, err := l.Accept(); err == nil {
			_, _, _, _ = ssh.NewServerConn(c, config) // the client leaves early
		}
	}()
	conn, err := new(net.Dialer).DialContext(t.Context(), "tcp", l.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	if greeting, key, err := Read(conn); err != nil || greeting != "SSH-2.0-test" || key != ssh.FingerprintSHA256(signer.PublicKey()) {
		t.Errorf("got %q, %q, %v", greeting, key, err)
	}
}
