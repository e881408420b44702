package member

import (
	"crypto/x509"
	"errors"

	"github.com/futago/futago/internal/futago"
)

// Escrow is what of a cluster's keys must outlive all its hosts, for whoever
// makes it anew from a backup: with the sealing key the secrets in the history
// open, and with the CA the clients of the API know the new managers. It is
// secret.
//
// The new cluster has an id of its own all the same. Certificates name it, so
// that a member of the old cluster that comes back is a stranger, although the
// same CA has signed its certificate.
type Escrow struct {
	CACert  []byte `json:"ca_cert"` // DER
	CAKey   []byte `json:"ca_key"`  // PKCS #8
	SealKey []byte `json:"seal_key"`
	// RotatedKeys have replaced SealKey for sealing; nil before the first rotation.
	RotatedKeys []byte `json:"rotated_keys,omitempty"`
	// Register leads to that of the third vote, see Node.Invitation; "" for none.
	Register string `json:"register,omitempty"`
}

// Escrow returns a copy of what the directory has. Members without the CA's key, as
// the third vote is, have none to give: CodeInvalid.
func (d *Dir) Escrow() (*Escrow, error) {
	k := d.keys
	if k.caKey == nil {
		return nil, futago.Errorf(futago.CodeInvalid, "this member holds no CA key").WithAction("ask a manager")
	}
	der, err := x509.MarshalPKCS8PrivateKey(k.caKey)
	if err != nil {
		return nil, err
	}
	reg, err := k.Open(d.Node().Invitation)
	return &Escrow{CACert: k.caCert.Raw, CAKey: der, SealKey: k.sealKey[:], RotatedKeys: k.ring.Encode(), Register: reg}, err
}

// keys are those of the earlier cluster, still without a member's certificate.
func (e *Escrow) keys() (k *Keys, err error) {
	k = &Keys{}
	if k.caCert, err = x509.ParseCertificate(e.CACert); err == nil {
		k.caKey, err = parseKey(e.CAKey)
	}
	if err == nil && (!fits(k.caKey, k.caCert) || copy(k.sealKey[:], e.SealKey) != len(k.sealKey)) {
		err = errors.New("they do not match")
	}
	if err == nil {
		err = k.ring.Merge(e.RotatedKeys)
	}
	if err != nil {
		return nil, futago.Errorf(futago.CodeCorrupt, "the earlier cluster's keys are damaged").Wrap(err)
	}
	return k, nil
}
