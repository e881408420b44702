package manager

import (
	"bytes"
	"context"
	"encoding/hex"
	"fmt"
	"io"
	"net/http"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/keyring"
	"github.com/futago/futago/internal/site/service"
)

// peerKeys is where members exchange their rotated keys.
const peerKeys = "/peer/v1/keys"

func (m *Manager) keyring() *keyring.Ring { return m.dir.Keys().Ring() }

func (s clusterService) SecretKey() keyring.SecretKey {
	key, _ := s.m.keyring().Current()
	return key
}

// RotateSecretKey stores a new key on every member before any of them seals with it.
func (s clusterService) RotateSecretKey(ctx context.Context, a service.Actor) error {
	ses, err := s.m.session()
	if err != nil {
		return err
	}
	ring, request := s.m.keyring(), hex.EncodeToString(a.Proposal[:])
	// The first exchange keeps failed attempts from filling the ring.
	for _, step := range []func() error{
		func() error { return ring.Add(request, s.m.now()) },
		func() error { return ring.Activate(request) },
	} {
		if err := s.m.shareKeys(ctx); err != nil {
			return futago.Errorf(futago.CodeConflict, "the key was not rotated").WithAction("start or replace that member, then try again").Wrap(err)
		}
		if err := step(); err != nil {
			return err
		}
	}
	if err = s.m.shareKeys(ctx); err == nil {
		err = s.m.resealAll(ctx, ses)
	}
	if err != nil {
		return futago.Errorf(futago.CodeUnknown, "the new key is in use, but some secrets may still be sealed with an older one").WithAction("rotate again").Wrap(err)
	}
	s.m.reports.report("secret-key", futago.SeverityNotice, fmt.Sprintf("%s rotated the key that seals secrets to generation %d", a.Name, s.SecretKey().Generation))
	return nil
}

func (m *Manager) shareKeys(ctx context.Context) error {
	for id := range m.dir.Node().Members {
		if id == m.node.Member {
			continue
		}
		if err := m.exchangeKeys(ctx, id); err != nil {
			return fmt.Errorf("member %s: %s", id, problem(err))
		}
	}
	return nil
}

// exchangeKeys leaves both members with all keys that either had.
func (m *Manager) exchangeKeys(ctx context.Context, with futago.MemberID) error {
	ctx, cancel := context.WithTimeout(ctx, proposeTimeout)
	defer cancel()
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, "https://member"+peerKeys, bytes.NewReader(m.keyring().Encode()))
	if err != nil {
		return err
	}
	c := m.link.Client(with)
	defer c.CloseIdleConnections()
	res, err := c.Do(req)
	if err != nil {
		return err
	}
	defer res.Body.Close()
	reply, err := io.ReadAll(io.LimitReader(res.Body, keyring.MaxBytes))
	if err != nil {
		return err
	}
	if res.StatusCode != http.StatusOK {
		return fmt.Errorf("%s: %s", res.Status, bytes.TrimSpace(reply))
	}
	return m.keyring().Merge(reply)
}

func (m *Manager) serveKeys(w http.ResponseWriter, r *http.Request) {
	// The member may have been replaced since this connection's handshake.
	if _, err := m.dir.Keys().VerifyMember(m.node.ClusterID, r.TLS.PeerCertificates); err != nil {
		http.Error(w, err.Error(), http.StatusForbidden)
		return
	}
	theirs, err := io.ReadAll(http.MaxBytesReader(w, r.Body, keyring.MaxBytes))
	if err == nil {
		err = m.keyring().Merge(theirs)
	}
	if err != nil {
		http.Error(w, err.Error(), http.StatusInternalServerError)
		return
	}
	_, _ = w.Write(m.keyring().Encode()) // the caller sees a broken reply
}
