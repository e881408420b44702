package hostkey

import (
	"crypto"
	"crypto/ecdsa"
	"crypto/ed25519"
	"crypto/elliptic"
	"crypto/rand"
	"net"
	"slices"
	"testing"

	"golang.org/x/crypto/ssh"
)

func TestRead(t *testing.T) {
	second, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	config := &ssh.ServerConfig{NoClientAuth: true, ServerVersion: "SSH-2.0-test"}
	var keys []Key
	for _, private := range []crypto.Signer{ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize)), second} {
		signer, err := ssh.NewSignerFromSigner(private)
		if err != nil {
			t.Fatal(err)
		}
		config.AddHostKey(signer)
		keys = append(keys, Key{signer.PublicKey().Type(), ssh.FingerprintSHA256(signer.PublicKey())})
	}
	l, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	go func() {
		for c, err := l.Accept(); err == nil; c, err = l.Accept() {
			_, _, _, _ = ssh.NewServerConn(c, config) // the client leaves early
		}
	}()
	connect := func(talk func(net.Conn) error) error {
		conn, err := new(net.Dialer).DialContext(t.Context(), "tcp", l.Addr().String())
		if err != nil {
			return err
		}
		defer conn.Close()
		return talk(conn)
	}
	all, err := Read(connect, "", func(Key) bool { return false })
	if err != nil || all.Greeting != "SSH-2.0-test" || !slices.Equal(all.Keys, keys) {
		t.Errorf("got %v, %v", all, err)
	}
	preferred, err := Read(connect, keys[1].Type, func(Key) bool { return true })
	if err != nil || !slices.Equal(preferred.Keys, keys[1:]) {
		t.Errorf("got %v, %v", preferred, err)
	}
}
