package remote

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"slices"
	"strconv"
	"strings"
	"time"

	"golang.org/x/crypto/ssh"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/run/signin"
)

const (
	sshTimeout   = 15 * time.Second // to connect, and for each auxiliary command
	sshKeepAlive = 30 * time.Second
)

// hostKeyTypes are tried in turn, because a fingerprint does not tell its key's type.
var hostKeyTypes = [][]string{
	{ssh.KeyAlgoED25519},
	{ssh.KeyAlgoECDSA256, ssh.KeyAlgoECDSA384, ssh.KeyAlgoECDSA521},
	{ssh.KeyAlgoRSASHA512, ssh.KeyAlgoRSASHA256, ssh.KeyAlgoRSA},
}

var errHostKey = errors.New("the host key is not trusted")

// dialSSH takes a node with decrypted secrets. It sends them only to a host with a trusted key.
func dialSSH(ctx context.Context, n *futago.Node) (client *ssh.Client, err error) {
	var offered []string
	config := ssh.ClientConfig{User: n.SSH.User, HostKeyCallback: func(_ string, _ net.Addr, key ssh.PublicKey) error {
		if f := ssh.FingerprintSHA256(key); !slices.Contains(strings.Fields(n.SSH.HostKey), f) {
			offered = append(offered, f+" ("+key.Type()+")")
			return errHostKey
		}
		return nil
	}}
	address := net.JoinHostPort(monitoring.Address(n), strconv.Itoa(int(cmp.Or(n.SSH.Port, 22))))
	password := sshPassword{login: signin.Login{Protocol: signin.SSH, User: n.SSH.User, Password: n.SSH.Password.Reveal(), Host: address}}
	if config.Auth, err = sshAuth(n.SSH, func() (string, error) { return password.reveal(ctx) }); err != nil {
		return nil, fmt.Errorf("ssh.private_key cannot be used: %w", err)
	}
	for _, config.HostKeyAlgorithms = range hostKeyTypes {
		client, err = handshake(ctx, address, &config)
		if _, absent := errors.AsType[*ssh.AlgorithmNegotiationError](err); !absent && !errors.Is(err, errHostKey) {
			return client, password.end(err)
		}
	}
	if len(offered) > 0 {
		err = fmt.Errorf("SSH: %w; compare %s with ssh-keygen -lf on the host, and set ssh.host_key", errHostKey, offered[0])
	}
	return nil, err
}

// sshPassword is sent once on a connection, because the host counts each try.
type sshPassword struct {
	login   signin.Login
	attempt *signin.Attempt
	spent   error // why it is not sent again
}

var errPassword = errors.New("unable to authenticate: the host rejected the password")

func (p *sshPassword) reveal(ctx context.Context) (string, error) {
	if p.spent == nil {
		p.attempt, p.spent = signin.Begin(ctx, p.login)
		if p.spent == nil {
			p.spent = errPassword
			return p.login.Password, nil
		}
	}
	return "", p.spent
}

func (p *sshPassword) end(err error) error {
	if err != nil && p.spent != nil && !errors.Is(p.spent, errPassword) {
		return p.spent
	}
	// The library has no type for a rejection.
	return p.attempt.End(err, err != nil && (strings.Contains(err.Error(), "unable to authenticate") || strings.Contains(err.Error(), "ssh: disconnect")))
}

func sshAuth(a *futago.SSHAccess, reveal func() (string, error)) (methods []ssh.AuthMethod, _ error) {
	if key := []byte(a.PrivateKey.Reveal()); len(key) > 0 {
		signer, err := ssh.ParsePrivateKey(key)
		if err != nil && a.Passphrase != "" {
			signer, err = ssh.ParsePrivateKeyWithPassphrase(key, []byte(a.Passphrase.Reveal()))
		}
		if err != nil {
			return nil, err
		}
		methods = append(methods, ssh.PublicKeys(signer))
	}
	if a.Password != "" {
		methods = append(methods, ssh.PasswordCallback(reveal), ssh.KeyboardInteractive(func(_, _ string, questions []string, _ []bool) ([]string, error) {
			if len(questions) == 0 {
				return nil, nil
			}
			password, err := reveal()
			return slices.Repeat([]string{password}, len(questions)), err
		}))
	}
	return methods, nil
}

func handshake(ctx context.Context, address string, config *ssh.ClientConfig) (*ssh.Client, error) {
	ctx, cancel := context.WithTimeout(ctx, sshTimeout)
	defer cancel()
	raw, err := (&net.Dialer{}).DialContext(ctx, "tcp", address)
	if err != nil {
		return nil, fmt.Errorf("SSH: %w", err)
	}
	defer closeWhenDone(ctx, raw)()
	conn, channels, requests, err := ssh.NewClientConn(raw, address, config)
	if err != nil {
		return nil, fmt.Errorf("SSH to %s: %w", address, cmp.Or(ctx.Err(), err))
	}
	client := ssh.NewClient(conn, channels, requests)
	keepAlive(client)
	return client, nil
}

func closeWhenDone(ctx context.Context, c io.Closer) (stop func() bool) {
	return context.AfterFunc(ctx, func() { _ = c.Close() })
}

// keepAlive closes a connection whose server has stopped answering.
func keepAlive(c *ssh.Client) {
	time.AfterFunc(sshKeepAlive, func() {
		defer time.AfterFunc(maxOutage, func() { _ = c.Close() }).Stop()
		if _, _, err := c.SendRequest("keepalive@openssh.com", true, nil); err == nil {
			keepAlive(c)
		}
	})
}
