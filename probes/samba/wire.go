package samba

import (
	"context"
	"encoding/binary"
	"errors"
	"io"
	"net"
	"sync"
)

// wire is the connection as the SMB library has it. It reads along, for the library
// keeps the type of the share to itself, and some of the server's statuses; and it lets
// nothing through that is no SMB, for which the library would wait on.
type wire struct {
	net.Conn
	lost context.CancelFunc // ends the library's waiting

	out  []byte // of a message that is not whole yet; the library's sender has it
	rest []byte // of a message that is not read yet; the library's receiver has it

	mu     sync.Mutex // guards what follows
	asked  uint16     // the command of the last request
	answer []byte     // the last answer
	hashed preauth
	err    error // the first of the connection
}

// Commands, and the lengths of headers ([MS-SMB2] 2.2.1, 2.2.41).
const (
	commandNegotiate = 0
	commandSession   = 1
	commandTree      = 3

	headerLen    = 64
	transformLen = 52
)

const (
	plain     = "\xfeSMB"
	encrypted = "\xfdSMB"
)

// maxAnswer is more than any answer here takes.
const maxAnswer = 64 << 10

// NetBIOS messages (RFC 1002 section 4.3): by a refusal, Samba answers a host that is not
// allowed to connect.
const (
	messageData    = 0x00
	messageRefused = 0x83
)

var (
	errNoSMB  = errors.New("what it answers is not SMB 2 or 3")
	errHungUp = errors.New("it has closed the connection")
)

// refusedError is the code in a refusal of the connection.
type refusedError byte

func (refusedError) Error() string { return "it refuses the connection" }

// Write implements [net.Conn]. A message is sent when it is whole.
func (w *wire) Write(p []byte) (int, error) {
	w.out = append(w.out, p...)
	if len(w.out) < 4 || len(w.out) < 4+int(binary.BigEndian.Uint32(w.out)) {
		return len(p), nil
	}
	w.mu.Lock()
	w.asked = commandTree // the one request that may be encrypted
	if m := w.out[4:]; string(m[:4]) == plain {
		w.asked = command(m)
		w.hash(m)
	}
	w.mu.Unlock()
	_, err := w.Conn.Write(w.out)
	w.out = w.out[:0]
	if err != nil {
		return 0, w.fail(err)
	}
	return len(p), nil
}

// Read implements [net.Conn].
func (w *wire) Read(p []byte) (int, error) {
	if len(w.rest) == 0 {
		m, err := w.receive()
		if err != nil {
			return 0, w.fail(err)
		}
		w.rest = m
	}
	n := copy(p, w.rest)
	w.rest = w.rest[n:]
	return n, nil
}

// receive reads a message with its length.
func (w *wire) receive() ([]byte, error) {
	var head [4]byte
	if _, err := io.ReadFull(w.Conn, head[:]); err != nil {
		return nil, err
	}
	n := int(binary.BigEndian.Uint32(head[:]) & 0xffffff)
	switch {
	case head[0] == messageRefused && n == 1:
		var code [1]byte
		_, _ = io.ReadFull(w.Conn, code[:]) // it is refused without a code, too
		return nil, refusedError(code[0])
	case head[0] != messageData || n < headerLen || n > maxAnswer:
		return nil, errNoSMB
	}
	m := make([]byte, 4+n)
	copy(m, head[:])
	if _, err := io.ReadFull(w.Conn, m[4:]); err != nil {
		return nil, err
	}
	answer := m[4:]
	if s := string(answer[:4]); s != plain && s != encrypted {
		return nil, errNoSMB
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	switch {
	case string(answer[:4]) == encrypted && w.asked != commandTree:
		return nil, errNoSMB // there is no key yet
	case string(answer[:4]) == encrypted:
		w.answer = answer
	case status(answer) != statusPending:
		w.answer = answer
		if command(answer) != commandSession || status(answer) != 0 {
			w.hash(answer)
		}
	}
	return m, nil
}

// hash takes the messages before the session; its keys do not depend on the last answer.
func (w *wire) hash(m []byte) {
	if command(m) == commandNegotiate || command(m) == commandSession {
		w.hashed.add(m)
	}
}

// fail keeps the first error, and has the library give up.
func (w *wire) fail(err error) error {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.err == nil {
		w.err = err
	}
	w.lost()
	return err
}

// outcome is what has become of it when the library is done, with err. The key is that
// of the session, if there is one.
func (w *wire) outcome(err error, key func() []byte) (Type, *Failure) {
	w.mu.Lock()
	defer w.mu.Unlock()
	answer := w.answer
	if len(answer) > 0 && string(answer[:4]) == encrypted {
		answer = w.hashed.decrypt(answer, key())
	}
	if err == nil {
		if len(answer) < headerLen+3 || command(answer) != commandTree {
			return 0, &Failure{Stage: StageTree, Err: errNoSMB}
		}
		return Type(answer[headerLen+2]), nil
	}
	f := &Failure{Stage: StageTree, Err: err}
	switch w.asked {
	case commandNegotiate:
		f.Stage = StageNegotiate
	case commandSession:
		f.Stage = StageSession
	}
	refused, isRefused := errors.AsType[refusedError](w.err)
	switch {
	case len(answer) >= headerLen && command(answer) == w.asked && status(answer) != 0 && status(answer) != statusMoreProcessing:
		f.Status, f.Err = status(answer), nil
		if f.Status == statusRequestNotAccepted || f.Status == statusInsufficientResources {
			f.Stage = StageAdmission
		}
	case isRefused:
		f.Stage, f.Status, f.Err = StageAdmission, Status(refused), nil
	case errors.Is(w.err, io.EOF), errors.Is(w.err, io.ErrUnexpectedEOF):
		f.Err = &net.OpError{Op: "read", Net: "tcp", Addr: w.RemoteAddr(), Err: errHungUp}
	case w.err != nil:
		f.Err = w.err
	}
	return 0, f
}

func command(m []byte) uint16 { return binary.LittleEndian.Uint16(m[12:]) }

func status(m []byte) Status { return Status(binary.LittleEndian.Uint32(m[8:])) }
