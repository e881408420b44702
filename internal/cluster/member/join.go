package member

import (
	"bytes"
	"context"
	"crypto"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/futago/futago/internal/cluster/enrol"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/atomicfile"
)

// JoinOptions are what a further member needs.
type JoinOptions struct {
	Dir       string
	Token     string
	Addresses Addresses
	Now       time.Time
}

// Join makes the directory of a further member by asking the issuer of the
// token. There is no member in the directory before the issuer has agreed; an
// interrupted join can be repeated with the same token and directory.
func Join(ctx context.Context, o JoinOptions) (*Dir, error) {
	t, err := parseJoinToken(o.Token)
	if err != nil {
		return nil, err
	}
	if err := checkAddresses(t.Member, o.Addresses); err != nil {
		return nil, err
	}
	lock, err := prepare(o.Dir)
	if err != nil {
		return nil, err
	}
	d := &Dir{path: o.Dir, lock: lock}
	if err := join(ctx, d, t, o); err != nil {
		return nil, errors.Join(err, lock.Close())
	}
	return d, nil
}

func join(ctx context.Context, d *Dir, t joinToken, o JoinOptions) error {
	key, directory, err := pendingJoin(d, o.Token)
	if err != nil {
		return err
	}
	pub, err := x509.MarshalPKIXPublicKey(key.Public())
	if err != nil {
		return err
	}
	resp, err := askJoin(ctx, t, joinRequest{ID: t.ID, Secret: t.Secret, Directory: directory, PublicKey: pub, Addresses: o.Addresses})
	if err != nil {
		return err
	}
	keys := &Keys{}
	if keys.caCert, err = x509.ParseCertificate(resp.CACert); err != nil {
		return err
	}
	if keys.Pin() != t.Pin {
		return futago.Errorf(futago.CodeUnauthorized, "the reply's CA differs from the token's").WithAction("issue a new token, and check which server answers at %s", t.API)
	}
	if len(resp.CAKey) > 0 {
		if keys.caKey, err = parseKey(resp.CAKey); err != nil {
			return err
		}
	}
	if copy(keys.sealKey[:], resp.SealKey) != len(keys.sealKey) {
		return futago.Errorf(futago.CodeInternal, "%s sent no seal key", t.API)
	}
	if err := keys.ring.Merge(resp.RotatedKeys); err != nil {
		return err
	}
	if err := keys.setMember(resp.Cert, key); err != nil {
		return err
	}
	n := Node{
		Format: Format, ClusterID: resp.ClusterID, ClusterName: resp.ClusterName, Member: t.Member, Directory: directory,
		ThirdVote: resp.ThirdVote, Invitation: futago.Secret(resp.Invitation), Generation: resp.Generation, Members: resp.Members, CreatedAt: o.Now.UTC(),
	}
	if err := keys.write(d.path); err != nil {
		return err
	}
	if err := writeNode(d.path, n, keys); err != nil {
		return err
	}
	if err := os.Remove(d.Path(pendingFile)); err != nil {
		return err
	}
	return d.load()
}

// pendingFile holds what a join that has not ended is repeated with.
const pendingFile = "join-pending.json"

// pending is the content of pendingFile.
type pending struct {
	Directory string `json:"directory"`
	Key       []byte `json:"key"`
	Token     string `json:"token,omitempty"`
}

// PendingToken is the token of a join into dir that has not ended, "" for none. It is
// good for the repetition, also if the issuer has taken the host in already.
func PendingToken(dir string) string {
	var p pending
	b, err := atomicfile.ReadSummed(filepath.Join(dir, pendingFile))
	if err != nil || json.Unmarshal(b, &p) != nil {
		return "" // no loss: the join begins anew
	}
	return p.Token
}

// pendingJoin keeps key and directory identity over an interrupted join, so
// that its repetition is recognised.
func pendingJoin(d *Dir, token string) (crypto.Signer, string, error) {
	path := d.Path(pendingFile)
	var p pending
	var key crypto.Signer
	// One that cannot be read is no loss: the join begins anew.
	if b, err := atomicfile.ReadSummed(path); err == nil && json.Unmarshal(b, &p) == nil {
		if key, err = parseKey(p.Key); err == nil && p.Token == token {
			return key, p.Directory, nil
		}
	}
	if key == nil {
		made, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
		if err != nil {
			return nil, "", err
		}
		if p.Key, err = x509.MarshalPKCS8PrivateKey(made); err != nil {
			return nil, "", err
		}
		key, p.Directory = made, randomHex()
	}
	p.Token = token
	b, err := json.Marshal(p)
	if err != nil {
		return nil, "", err
	}
	return key, p.Directory, atomicfile.WriteSummed(path, b, 0o600)
}

// askJoin posts the request to the issuer, which must present the pinned CA.
func askJoin(ctx context.Context, t joinToken, req joinRequest) (resp joinResponse, err error) {
	body, err := json.Marshal(req)
	if err != nil {
		return resp, err
	}
	client := &http.Client{Timeout: 30 * time.Second, Transport: &http.Transport{TLSClientConfig: enrol.PinnedTLS(t.Pin)}}
	defer client.CloseIdleConnections()
	hr, err := http.NewRequestWithContext(ctx, http.MethodPost, "https://"+t.API+JoinPath, bytes.NewReader(body))
	if err != nil {
		return resp, err
	}
	hr.Header.Set("Content-Type", "application/json")
	res, err := client.Do(hr)
	if e, ok := errors.AsType[*futago.Error](err); ok {
		return resp, e // who answers is not whom the token names
	}
	if err != nil {
		return resp, futago.Errorf(futago.CodeUnavailable, "manager at %s does not answer", t.API).
			WithAction("check that it runs and that its API port is reachable from here; the token stays valid").Wrap(err)
	}
	defer res.Body.Close()
	b, err := io.ReadAll(io.LimitReader(res.Body, 1<<20))
	if err != nil {
		return resp, futago.Errorf(futago.CodeUnavailable, "the answer of %s was cut off", t.API).WithAction("run the same join again").Wrap(err)
	}
	if res.StatusCode != http.StatusOK {
		code := futago.CodeInternal
		for c, status := range joinStatus {
			if status == res.StatusCode {
				code = c
			}
		}
		return resp, futago.Errorf(code, "%s refused: %s", t.API, strings.TrimSpace(string(b)))
	}
	if err := json.Unmarshal(b, &resp); err != nil {
		return resp, futago.Errorf(futago.CodeInternal, "%s did not return a join response", t.API).Wrap(err)
	}
	return resp, nil
}
