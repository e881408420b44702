package winrm

import (
	"cmp"
	"context"
	"crypto/cipher"
	"crypto/hmac"
	"crypto/md5"
	"crypto/rc4"
	"encoding/binary"
	"net/http"
	"slices"

	"github.com/Azure/go-ntlmssp"
)

func (c *Client) ntlm(ctx context.Context, conn *connection) (sealer, error) {
	token, err := ntlmssp.NewNegotiateMessageWithOptions(ntlmssp.NegotiateMessageOptions{RequestSealing: true})
	if err != nil {
		return nil, err
	}
	r, err := conn.post(ctx, authorization("Negotiate", token), soapType, nil)
	challenge := r.token("Negotiate")
	if err != nil || challenge == nil {
		return nil, cmp.Or(err, c.statusError(r), badReply("the host sent no NTLM challenge"))
	}
	var key []byte
	token, err = ntlmssp.NewAuthenticateMessage(challenge, c.access.User, c.access.Password.Reveal(),
		&ntlmssp.AuthenticateMessageOptions{ExportedSessionKey: &key, RequireSealing: !c.access.TLS})
	if err != nil {
		return nil, badReply("the NTLM challenge is not acceptable: %v", err)
	}
	if r, err = conn.post(ctx, authorization("Negotiate", token), soapType, nil); err != nil || r.status == http.StatusUnauthorized {
		return nil, cmp.Or(err, c.rejection(r))
	}
	return newNTLMSealer(key), nil
}

// ntlmSealer is NTLMv2 session security with 128-bit keys and key exchange (MS-NLMP).
type ntlmSealer struct{ out, in ntlmDirection }

type ntlmDirection struct {
	signingKey [md5.Size]byte
	stream     cipher.Stream
	sequence   uint32
}

const ntlmSignatureSize = 16

func newNTLMSealer(sessionKey []byte) *ntlmSealer {
	direction := func(name string) ntlmDirection {
		derive := func(use string) [md5.Size]byte {
			return md5.Sum(slices.Concat(sessionKey, []byte("session key to "+name+" "+use+" key magic constant\x00")))
		}
		key := derive("sealing")
		stream, _ := rc4.NewCipher(key[:]) // the size is valid
		return ntlmDirection{signingKey: derive("signing"), stream: stream}
	}
	return &ntlmSealer{direction("client-to-server"), direction("server-to-client")}
}

func (d *ntlmDirection) crypt(in []byte) []byte {
	out := make([]byte, len(in))
	d.stream.XORKeyStream(out, in)
	return out
}

// sign must follow crypt of the same message, because they share the key stream.
func (d *ntlmDirection) sign(message []byte) []byte {
	sequence := binary.LittleEndian.AppendUint32(nil, d.sequence)
	d.sequence++
	mac := hmac.New(md5.New, d.signingKey[:])
	mac.Write(sequence)
	mac.Write(message)
	return slices.Concat([]byte{1, 0, 0, 0}, d.crypt(mac.Sum(nil)[:8]), sequence)
}

func (*ntlmSealer) protocol() string { return "SPNEGO" }

func (s *ntlmSealer) seal(message []byte) ([]byte, error) {
	sealed := s.out.crypt(message)
	return append(s.out.sign(message), sealed...), nil
}

func (s *ntlmSealer) unseal(token []byte) ([]byte, error) {
	if len(token) < ntlmSignatureSize {
		return nil, errSignature
	}
	message := s.in.crypt(token[ntlmSignatureSize:])
	if !hmac.Equal(s.in.sign(message), token[:ntlmSignatureSize]) {
		return nil, errSignature
	}
	return message, nil
}
