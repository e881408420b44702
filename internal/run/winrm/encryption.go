package winrm

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
)

// sealer encrypts the messages of one connection. A token is a signature followed by as
// many bytes as the message has.
type sealer interface {
	protocol() string
	seal(message []byte) (token []byte, err error)
	unseal(token []byte) (message []byte, err error)
}

var errSignature = errors.New("its signature is wrong")

const (
	boundary   = "--Encrypted Boundary"
	streamType = "Content-Type: application/octet-stream\r\n"
)

// frame encrypts an envelope. The format resembles MIME, but has no blank lines.
func frame(s sealer, envelope []byte) (contentType string, body []byte, err error) {
	token, err := s.seal(envelope)
	protocol := "application/HTTP-" + s.protocol() + "-session-encrypted"
	body = fmt.Appendf(nil, boundary+"\r\n\tContent-Type: %s\r\n\tOriginalContent: type="+soapType+";Length=%d\r\n"+boundary+"\r\n\t"+streamType, protocol, len(envelope))
	body = binary.LittleEndian.AppendUint32(body, uint32(len(token)-len(envelope)))
	return `multipart/encrypted;protocol="` + protocol + `";boundary="Encrypted Boundary"`, append(append(body, token...), boundary+"--\r\n"...), err
}

func unframe(s sealer, body []byte) ([]byte, error) {
	_, stream, _ := bytes.Cut(body, []byte(streamType))
	end := bytes.LastIndex(stream, []byte(boundary))
	if end < 4 {
		return nil, badReply("the encrypted reply is truncated")
	}
	envelope, err := s.unseal(stream[4:end])
	if err != nil {
		return nil, badReply("the reply cannot be decrypted: %v", err)
	}
	return envelope, nil
}
