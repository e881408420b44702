// Package mysqlgreeting lets a port check or a scan leave MariaDB and MySQL in order.
//
// These servers block a host after max_connect_errors connections that have ended during the handshake.
// A refused sign-in does not count, so the handshake is completed for an account that does not exist.
package mysqlgreeting

import (
	"bytes"
	"encoding/binary"
	"errors"
	"io"
)

// User is the account that the server's log shows.
const User = "futago-port-check"

const (
	maxPacket = 4 << 10
	// maxRounds bounds the changes of the authentication method.
	maxRounds = 4

	protocol10 = 0x0a
	okPacket   = 0x00
	errPacket  = 0xff

	// The capabilities CLIENT_LONG_PASSWORD, CLIENT_PROTOCOL_41, CLIENT_SECURE_CONNECTION and CLIENT_PLUGIN_AUTH.
	capabilities = 0x1 | 0x200 | 0x8000 | 0x80000
	utf8mb4      = 45
	comQuit      = 1
)

// ErrOtherProtocol says that the server has not greeted as MariaDB or MySQL does.
var ErrOtherProtocol = errors.New("it does not greet as MariaDB or MySQL does")

// RefusedError is a greeting that refuses the client, because its host is blocked or not allowed, or the server is full.
type RefusedError struct{ Reply string }

func (e *RefusedError) Error() string { return e.Reply }

// Leave reads the greeting and ends the handshake. It returns what it has read of the greeting, also with an error.
func Leave(conn io.ReadWriter) ([]byte, error) {
	var seen bytes.Buffer
	greeting, sequence, err := readPacket(io.TeeReader(conn, &seen))
	switch {
	case err != nil:
		return seen.Bytes(), err
	case greeting[0] == errPacket && len(greeting) > 3:
		return seen.Bytes(), &RefusedError{errorText(greeting)}
	case greeting[0] != protocol10 || sequence != 0:
		return seen.Bytes(), ErrOtherProtocol
	}
	signIn(conn)
	return seen.Bytes(), nil
}

// signIn answers each request for a password with an empty one. The outcome does not matter.
func signIn(conn io.ReadWriter) {
	response := binary.LittleEndian.AppendUint32(nil, capabilities)
	response = binary.LittleEndian.AppendUint32(response, maxPacket)
	response = append(append(response, utf8mb4), make([]byte, 23)...)
	response = append(response, User+"\x00\x00mysql_native_password\x00"...)
	sequence := byte(0)
	for range maxRounds {
		if writePacket(conn, sequence+1, response) != nil {
			return
		}
		reply, next, err := readPacket(conn)
		if err != nil || reply[0] == errPacket {
			return
		}
		if reply[0] == okPacket { // there is an anonymous account
			_ = writePacket(conn, 0, []byte{comQuit}) // the connection is closed anyway
			return
		}
		response, sequence = nil, next
	}
}

func readPacket(r io.Reader) (payload []byte, sequence byte, _ error) {
	var header [4]byte
	if _, err := io.ReadFull(r, header[:]); err != nil {
		return nil, 0, err
	}
	size := binary.LittleEndian.Uint32(header[:]) & 0xffffff
	if size == 0 || size > maxPacket {
		return nil, 0, ErrOtherProtocol
	}
	payload = make([]byte, size)
	_, err := io.ReadFull(r, payload)
	return payload, header[3], err
}

func writePacket(w io.Writer, sequence byte, payload []byte) error {
	header := binary.LittleEndian.AppendUint32(nil, uint32(len(payload))|uint32(sequence)<<24)
	_, err := w.Write(append(header, payload...))
	return err
}

// errorText skips the error's number, and its SQL state if it has one.
func errorText(packet []byte) string {
	text := packet[3:]
	if len(text) > 6 && text[0] == '#' {
		text = text[6:]
	}
	return string(text)
}
