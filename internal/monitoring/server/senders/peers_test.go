package senders_test

import (
	"crypto/ed25519"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"io"
	"math/big"
	"net"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	ber "github.com/go-asn1-ber/asn1-ber"
	"github.com/go-ldap/ldap/v3"

	"github.com/futago/futago/internal/access"
	"github.com/futago/futago/internal/access/sso"
	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/alert/notify"
	"github.com/futago/futago/internal/host/peer"
	"github.com/futago/futago/internal/monitoring/destination"
	"github.com/futago/futago/internal/task/tasktest"
	"github.com/futago/futago/raftfsm/command"
)

// neighbours are one peer of each kind, which all have the same fault.
type neighbours struct {
	*prometheus
	fault atomic.Int32
	tls   *tls.Config
	ca    string
}

func (n *neighbours) has(fault peer.Outcome) bool { return peer.Outcome(n.fault.Load()) == fault }

func (n *neighbours) certify() {
	key := ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))
	c := &x509.Certificate{SerialNumber: big.NewInt(1), DNSNames: []string{"localhost"}, NotAfter: time.Now().AddDate(5, 0, 0)}
	der, err := x509.CreateCertificate(nil, c, c, key.Public(), key)
	n.Must(err)
	n.ca = string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der}))
	n.tls = &tls.Config{Certificates: []tls.Certificate{{Certificate: [][]byte{der}, PrivateKey: key}}, SessionTicketsDisabled: true}
}

// ServeHTTP is the provider, the channel's receiver and the destination.
func (n *neighbours) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	_, _ = io.Copy(io.Discard, r.Body)
	w.Header().Set("Content-Type", "application/json")
	switch {
	case n.has(peer.Silent):
		panic(http.ErrAbortHandler)
	case r.Method == http.MethodGet:
		fmt.Fprintf(w, `{"issuer":"%s","authorization_endpoint":"%[1]s/auth","token_endpoint":"%[1]s/token","jwks_uri":"%[1]s/keys","keys":[{}]}`, "https://localhost")
	case n.has(peer.CredentialRefused):
		w.WriteHeader(http.StatusUnauthorized)
		fmt.Fprint(w, `{"error":"invalid_client"}`)
	case r.URL.Path == "/token":
		w.WriteHeader(http.StatusBadRequest)
		fmt.Fprint(w, `{"error":"invalid_grant"}`)
	}
}

// serveLDAP answers binds, and finds one entry for every search.
func (n *neighbours) serveLDAP(c net.Conn) {
	defer c.Close()
	for !n.has(peer.Silent) {
		request, err := ber.ReadPacket(c)
		if err != nil {
			return
		}
		reply := func(operation byte, body ...byte) {
			message := slices.Concat(request.Children[0].Bytes(), []byte{0x60 | operation, byte(len(body))}, body)
			_, _ = c.Write(append([]byte{0x30, byte(len(message))}, message...))
		}
		result := func(operation, code byte) { reply(operation, 0x0a, 1, code, 4, 0, 4, 0) }
		switch {
		case request.Children[1].Tag == ldap.ApplicationSearchRequest:
			reply(ldap.ApplicationSearchResultEntry, 4, 3, 'o', '=', 't', 0x30, 0)
			result(ldap.ApplicationSearchResultDone, ldap.LDAPResultSuccess)
		case n.has(peer.CredentialRefused):
			result(ldap.ApplicationBindResponse, ldap.LDAPResultInvalidCredentials)
		default:
			result(ldap.ApplicationBindResponse, ldap.LDAPResultSuccess)
		}
	}
}

func (n *neighbours) start() {
	n.certify()
	directory := tls.NewListener(n.Listen("localhost:636"), n.tls)
	go func() {
		for c, err := directory.Accept(); err == nil; c, err = directory.Accept() {
			go n.serveLDAP(c)
		}
	}()
	provider := tls.NewListener(n.Listen("localhost:443"), n.tls)
	go func() { _ = (&http.Server{Handler: n, ReadHeaderTimeout: time.Minute}).Serve(provider) }()
	n.Serve("peer.test", n.ServeHTTP)
	n.Set(access.Directories, `{"name":"corp","urls":["ldaps://localhost"],"ca":%q,"bind_dn":"cn=search","bind_password":"a password",
		"base_dn":"o=t","groups":[{"dn":"o=t","role":"viewer"}]}`, n.ca)
	n.Set(sso.Providers, `{"name":"sso","issuer":"https://localhost","ca":%q,"client_id":"our-client","groups":[{"name":"ops","role":"viewer"}]}`, n.ca)
	n.Set(notify.Channels, `{"name":"alive","heartbeat":{"url":"http://peer.test/","every":"20s"}}`)
	n.Set(destination.Destinations, `{"name":"events","clickhouse":{"url":"http://peer.test/"}}`)
}

// Each kind of peer stops, returns with an expired credential, and is repaired after a failover.
func TestSimEveryKindOfPeer(t *testing.T) {
	kinds := []struct{ alert, credential, messages string }{
		{"directory-failing", "cn=search", "warning ok"},
		{"oidc-failing", "our-client", "warning ok"},
		{"channel-failing", "url, headers", "critical ok"},
		{"destination-failed", "password, headers", "warning ok"},
		{"token-expiry", "prometheus", "critical removed"},
	}
	tasktest.Run(t, func(s *tasktest.Sim) {
		n := &neighbours{prometheus: newPrometheus(s, 8*time.Minute)}
		n.start()
		n.send(6*time.Minute, 1)
		if open := s.Alerts(alert.Query{}); len(open) != 2 {
			s.Fatalf("healthy peers raise alerts: %+v", open)
		}

		n.fault.Store(int32(peer.Silent))
		s.Syslog("for the destination")
		time.Sleep(5 * time.Minute)
		n.expect("sender-silent", "critical")

		n.fault.Store(int32(peer.CredentialRefused))
		s.Restart(s.Leader().Env.Member)
		n.send(2*time.Minute, 1)
		for _, k := range kinds {
			n.expect(k.alert, strings.Fields(k.messages)[0])
			open := s.Alerts(alert.Query{Name: k.alert})
			if len(open) != 1 || !strings.Contains(open[0].Message, k.credential) {
				s.Errorf("%s does not name %s: %+v", k.alert, k.credential, open)
			}
		}

		n.fault.Store(int32(peer.Works))
		n.newToken("second", time.Hour)
		s.Must(s.Propose(&command.DeleteToken{TokenID: "first"}))
		s.Transfer()
		n.send(2*time.Minute, 1)
		for _, k := range kinds {
			n.expect(k.alert, k.messages)
		}
		n.expect("raid", "critical critical? critical")
		n.expect("Posted", "critical critical? critical")
		if open := s.Alerts(alert.Query{}); len(open) != 2 {
			s.Errorf("after the repair: %+v", open)
		}
	})
}
