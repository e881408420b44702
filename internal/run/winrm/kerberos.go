package winrm

import (
	"bytes"
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"net/http"
	"slices"

	"github.com/jcmturner/gokrb5/v8/asn1tools"
	"github.com/jcmturner/gokrb5/v8/crypto"
	"github.com/jcmturner/gokrb5/v8/gssapi"
	"github.com/jcmturner/gokrb5/v8/iana/chksumtype"
	"github.com/jcmturner/gokrb5/v8/iana/flags"
	"github.com/jcmturner/gokrb5/v8/iana/keyusage"
	"github.com/jcmturner/gokrb5/v8/iana/nametype"
	"github.com/jcmturner/gokrb5/v8/messages"
	"github.com/jcmturner/gokrb5/v8/spnego"
	"github.com/jcmturner/gokrb5/v8/types"
)

// Tokens of RFC 4121.
const (
	apRequestPrefix = "\x06\x09\x2a\x86\x48\x86\xf7\x12\x01\x02\x02\x01\x00" // the mechanism's OID and the token ID

	wrapFromAcceptor = 1
	wrapSealed       = 2
	wrapSubkey       = 4
	wrapHeaderSize   = 16
	// wrapRotation moves the encrypted header and the checksum to the front, where Windows expects them.
	wrapRotation = wrapHeaderSize + 12
)

// kerberos tries WSMAN/HOST if the host cannot read the ticket for HTTP/HOST, as when that name
// belongs to an IIS application pool.
func (c *Client) kerberos(ctx context.Context, conn *connection) (sealer, error) {
	s, err := c.presentTicket(ctx, conn, "HTTP/")
	if !faultOf(err).otherPrincipal {
		return s, err
	}
	conn.close()
	again, failed := c.dial(ctx)
	if failed != nil {
		return nil, failed
	}
	conn.conn, conn.budget.R, conn.closing = again.conn, again.conn, false
	conn.reader.Reset(&conn.budget)
	s, failed = c.presentTicket(ctx, conn, "WSMAN/")
	if faultOf(failed).otherPrincipal {
		return nil, err
	}
	return s, failed
}

func (c *Client) presentTicket(ctx context.Context, conn *connection, service string) (sealer, error) {
	t, err := c.ticket(ctx, service+c.name)
	if err != nil {
		return nil, err
	}
	user, realm := c.principal()
	proof, err := types.NewAuthenticator(realm, types.NewPrincipalName(nametype.KRB_NT_PRINCIPAL, user))
	if err != nil {
		return nil, err
	}
	proof.SeqNumber >>= 2 // some acceptors read it as a signed 32-bit number
	const wanted = gssapi.ContextFlagMutual | gssapi.ContextFlagSequence | gssapi.ContextFlagConf | gssapi.ContextFlagInteg
	proof.Cksum = types.Checksum{CksumType: chksumtype.GSSAPI, Checksum: []byte{0: 16, 20: wanted, 23: 0}}
	request, err := messages.NewAPReq(t.Ticket, t.key, proof)
	if err != nil {
		return nil, err
	}
	types.SetFlag(&request.APOptions, flags.APOptionMutualRequired)
	encoded, err := request.Marshal()
	if err != nil {
		return nil, err
	}
	r, err := conn.post(ctx, authorization("Kerberos", asn1tools.AddASNAppTag(append([]byte(apRequestPrefix), encoded...), 0)), soapType, nil)
	if err != nil || r.status == http.StatusUnauthorized {
		if err = cmp.Or(err, c.rejection(r)); faultOf(err).step == stepCredentials { // the KDC has accepted the password
			err = &failure{step: stepKerberos, otherPrincipal: true, problem: "the host rejected the ticket for " + service + c.name, fix: "check its clock, and the name's owner with: setspn -Q " + service + c.name}
		}
		return nil, err
	}
	s := &kerberosSealer{key: t.key, flags: wrapSealed, sent: uint64(proof.SeqNumber)}
	if err := s.verifyHost(r.token("Kerberos"), &proof); err != nil {
		return nil, badReply("the host did not prove its identity: %v", err)
	}
	return s, nil
}

// kerberosSealer wraps messages with an AES key.
type kerberosSealer struct {
	key            types.EncryptionKey
	flags          byte
	sent, received uint64
}

func (s *kerberosSealer) verifyHost(answer []byte, proof *types.Authenticator) (err error) {
	defer recoverKerberos(&err)
	var token spnego.KRB5Token
	if err := token.Unmarshal(answer); err != nil || !token.IsAPRep() {
		return errors.New("it sent no AP-REP")
	}
	var part messages.EncAPRepPart
	plain, err := crypto.DecryptEncPart(token.APRep.EncPart, s.key, keyusage.AP_REP_ENCPART)
	if err := cmp.Or(err, part.Unmarshal(plain)); err != nil {
		return err
	}
	if part.CTime.Unix() != proof.CTime.Unix() || part.Cusec != proof.Cusec {
		return errors.New("it answered another request")
	}
	s.received = uint64(uint32(part.SequenceNumber))
	if len(part.Subkey.KeyValue) > 0 {
		s.key, s.flags = part.Subkey, s.flags|wrapSubkey
	}
	return nil
}

func wrapHeader(flags byte, padding, rotation int, sequence uint64) []byte {
	return binary.BigEndian.AppendUint64([]byte{5, 4, flags, 0xff, byte(padding >> 8), byte(padding), 0, byte(rotation)}, sequence)
}

func (*kerberosSealer) protocol() string { return "Kerberos" }

func (s *kerberosSealer) seal(message []byte) ([]byte, error) {
	data, err := crypto.GetEncryptedData(slices.Concat(message, wrapHeader(s.flags, 0, 0, s.sent)), s.key, keyusage.GSSAPI_INITIATOR_SEAL, 0)
	if err != nil {
		return nil, err
	}
	header, cut := wrapHeader(s.flags, 0, wrapRotation, s.sent), len(data.Cipher)-wrapRotation
	s.sent++
	return slices.Concat(header, data.Cipher[cut:], data.Cipher[:cut]), nil
}

func (s *kerberosSealer) unseal(token []byte) (_ []byte, err error) {
	defer recoverKerberos(&err)
	if len(token) <= wrapHeaderSize {
		return nil, errSignature
	}
	data := token[wrapHeaderSize:]
	padding, cut := int(binary.BigEndian.Uint16(token[4:])), int(binary.BigEndian.Uint16(token[6:]))%len(data)
	plain, err := crypto.DecryptMessage(slices.Concat(data[cut:], data[:cut]), s.key, keyusage.GSSAPI_ACCEPTOR_SEAL)
	message, ok := bytes.CutSuffix(plain, wrapHeader(s.flags|wrapFromAcceptor, padding, 0, s.received))
	if err != nil || !ok || padding > len(message) {
		return nil, errSignature
	}
	s.received++
	return message[:len(message)-padding], nil
}
