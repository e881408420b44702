package remote

import (
	"crypto/ed25519"
	"errors"
	"net"
	"net/netip"
	"strings"
	"sync/atomic"
	"testing"

	"golang.org/x/crypto/ssh"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/run/signin"
)

func TestRejectedSSHPasswordRests(t *testing.T) {
	var tries atomic.Int32
	judge := func(password string) (*ssh.Permissions, error) {
		tries.Add(1)
		if password != "current" {
			return nil, errors.New("denied")
		}
		return &ssh.Permissions{}, nil
	}
	server := ssh.ServerConfig{
		PasswordCallback: func(_ ssh.ConnMetadata, p []byte) (*ssh.Permissions, error) { return judge(string(p)) },
		KeyboardInteractiveCallback: func(_ ssh.ConnMetadata, ask ssh.KeyboardInteractiveChallenge) (*ssh.Permissions, error) {
			answers, err := ask("", "", []string{"Password:"}, []bool{false})
			if err != nil {
				return nil, err
			}
			return judge(answers[0])
		},
	}
	key, _ := ssh.NewSignerFromKey(ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize)))
	server.AddHostKey(key)
	l, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	go func() {
		for conn, err := l.Accept(); err == nil; conn, err = l.Accept() {
			_, _, _, _ = ssh.NewServerConn(conn, &server)
		}
	}()
	at, gate := netip.MustParseAddrPort(l.Addr().String()), &signin.Gate{}
	ctx := gate.With(t.Context(), signin.Routine)
	n := &futago.Node{Addresses: []netip.Addr{at.Addr()}, SSH: &futago.SSHAccess{User: "batch", Password: "outdated", Port: at.Port(), HostKey: ssh.FingerprintSHA256(key.PublicKey())}}
	for _, want := range []string{"unable to authenticate", "is not tried again"} {
		if _, err := dialSSH(ctx, n); err == nil || !strings.Contains(err.Error(), want) || tries.Load() != 1 || gate.Accounts()["SSH batch"] == "" {
			t.Fatalf("%d tries: %v", tries.Load(), err)
		}
	}
	if cause := gate.Accounts()["SSH batch"]; strings.Count(cause, at.String()) != 1 {
		t.Errorf("the address must appear once: %s", cause)
	}
	n.SSH.Password = "current"
	client, err := dialSSH(ctx, n)
	if err != nil || gate.Accounts()["SSH batch"] != "" {
		t.Fatal(err, gate.Accounts())
	}
	_ = client.Close()
}
