package winrmtest

import (
	"bytes"
	"crypto/cipher"
	"crypto/hmac"
	"crypto/md5"
	"crypto/rand"
	"crypto/rc4"
	"encoding/binary"
	"slices"
	"strings"

	"golang.org/x/crypto/md4" //nolint:staticcheck // NTLM is defined with it
	"golang.org/x/text/encoding/unicode"
)

func wide(s string) []byte {
	b, _ := unicode.UTF16(unicode.LittleEndian, unicode.IgnoreBOM).NewEncoder().Bytes([]byte(s))
	return b
}

func mac(key []byte, parts ...[]byte) []byte {
	h := hmac.New(md5.New, key)
	h.Write(slices.Concat(parts...))
	return h.Sum(nil)
}

func keyStream(key []byte) cipher.Stream {
	s, _ := rc4.NewCipher(key)
	return s
}

func xor(s cipher.Stream, b []byte) []byte {
	b = slices.Clone(b)
	s.XORKeyStream(b, b)
	return b
}

// ntlm answers a NEGOTIATE message with a challenge, or verifies an AUTHENTICATE message.
func (p *peer) ntlm(token []byte) []byte {
	le := binary.LittleEndian
	p.security = nil
	if token[8] == 1 {
		const always, ifRequested = 0x00880201, 0xe0008030
		name := wide("WIN1")
		info := slices.Concat([]byte{2, 0, 8, 0}, name, []byte{1, 0, 8, 0}, name, []byte{7, 0, 8, 0}, le.AppendUint64(nil, 134e15), make([]byte, 4))
		p.challenge = []byte(rand.Text()[:8])
		return slices.Concat([]byte("NTLMSSP\x00\x02\x00\x00\x00"), []byte{8, 0, 8, 0, 48, 0, 0, 0}, le.AppendUint32(nil, always|le.Uint32(token[12:])&ifRequested),
			p.challenge, make([]byte, 8), []byte{byte(len(info)), 0, byte(len(info)), 0, 56, 0, 0, 0}, name, info)
	}
	field := func(at int) []byte { return token[le.Uint32(token[at+4:]):][:le.Uint16(token[at:])] }
	hash := md4.New()
	hash.Write(wide(Password))
	response, key := field(20), mac(hash.Sum(nil), wide(strings.ToUpper(User)), field(28))
	if proof := mac(key, p.challenge, response[16:]); bytes.Equal(proof, response[:16]) {
		session := xor(keyStream(mac(key, proof)), field(52))
		p.security = &ntlmSecurity{newFlow(session, "client-to-server"), newFlow(session, "server-to-client")}
	}
	return nil
}

type ntlmSecurity struct{ in, out *flow }

type flow struct {
	key    [16]byte
	stream cipher.Stream
	count  uint32
}

func newFlow(session []byte, direction string) *flow {
	prefix := string(session) + "session key to " + direction
	sealing := md5.Sum([]byte(prefix + " sealing key magic constant\x00"))
	return &flow{key: md5.Sum([]byte(prefix + " signing key magic constant\x00")), stream: keyStream(sealing[:])}
}

func (f *flow) signature(message []byte) []byte {
	count := binary.LittleEndian.AppendUint32(nil, f.count)
	f.count++
	return slices.Concat([]byte{1, 0, 0, 0}, xor(f.stream, mac(f.key[:], count, message)[:8]), count)
}

func (s *ntlmSecurity) Wrap(message []byte) (signature, data []byte) {
	data = xor(s.out.stream, message)
	return s.out.signature(message), data
}

func (s *ntlmSecurity) Unwrap(signature, data []byte) []byte {
	if message := xor(s.in.stream, data); bytes.Equal(signature, s.in.signature(message)) {
		return message
	}
	return nil
}
