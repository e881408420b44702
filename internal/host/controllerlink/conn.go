package controllerlink

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"os"
	"strconv"
	"syscall"

	"golang.org/x/sys/unix"
)

// Variable names, in the environment of a manager process, the descriptor of its
// end of the link.
const Variable = "FUTAGO_CONTROL_FD"

// CrashVariable says, in the environment of a manager process, how the previous one crashed
// after it had led. It is empty after any other exit.
const CrashVariable = "FUTAGO_PREVIOUS_CRASH"

// MaxMessage is the largest message in bytes.
const MaxMessage = 64 << 10

// ErrFull says that the other end does not read: the message was not sent.
var ErrFull = errors.New("the other end of the control link is not reading")

// Conn is one end of the link. Messages arrive whole and in order, or not at all.
// Send is safe for concurrent use; Receive has one caller at a time.
type Conn struct {
	c   *net.UnixConn
	raw syscall.RawConn
	buf [MaxMessage]byte
}

// Pair makes a link. The file is for the manager process: hand it on, then close it.
func Pair() (*Conn, *os.File, error) {
	fds, err := unix.Socketpair(unix.AF_UNIX, unix.SOCK_SEQPACKET|unix.SOCK_CLOEXEC, 0)
	if err != nil {
		return nil, nil, fmt.Errorf("control link: %w", err)
	}
	theirs := os.NewFile(uintptr(fds[1]), "control")
	c, err := open(os.NewFile(uintptr(fds[0]), "control"))
	if err != nil {
		return nil, nil, errors.Join(err, theirs.Close())
	}
	return c, theirs, nil
}

// Inherited returns the end that a controller has given to this process; nil
// when there is none.
func Inherited() (*Conn, error) {
	v := os.Getenv(Variable)
	if v == "" {
		return nil, nil //nolint:nilnil // no controller is no error
	}
	fd, err := strconv.Atoi(v)
	if err != nil || fd < 3 {
		return nil, fmt.Errorf("%s = %q is not a valid descriptor", Variable, v)
	}
	if err := os.Unsetenv(Variable); err != nil { // it is not for the manager's own children
		return nil, err
	}
	return Open(os.NewFile(uintptr(fd), "control"))
}

// Open makes an end of the link from its file, which it closes.
func Open(f *os.File) (*Conn, error) { return open(f) }

func open(f *os.File) (*Conn, error) {
	defer f.Close() // FileConn has a descriptor of its own
	c, err := net.FileConn(f)
	if err != nil {
		return nil, fmt.Errorf("control link: %w", err)
	}
	u, ok := c.(*net.UnixConn)
	if !ok {
		return nil, errors.Join(fmt.Errorf("control link: it is a %T", c), c.Close())
	}
	raw, err := u.SyscallConn()
	if err != nil {
		return nil, errors.Join(err, u.Close())
	}
	return &Conn{c: u, raw: raw}, nil
}

// encodedBeat is half of all messages, so it bypasses the JSON codec.
const encodedBeat = `{"beat":true}`

func encode(m Message) ([]byte, error) {
	if m == (Message{Beat: true}) {
		return []byte(encodedBeat), nil
	}
	return json.Marshal(m)
}

// Send sends a message, or fails at once: with ErrFull when the other end has
// stopped reading, with another error when it is gone.
func (c *Conn) Send(m Message) error {
	b, err := encode(m)
	if err != nil {
		return err
	}
	if len(b) > MaxMessage {
		return fmt.Errorf("control link: a message of %d bytes", len(b))
	}
	var serr error
	err = c.raw.Control(func(fd uintptr) {
		_, serr = transfer(unix.SYS_SENDTO, fd, b)
	})
	switch {
	case err != nil:
		return err
	case errors.Is(serr, unix.EAGAIN):
		return ErrFull
	case serr != nil:
		return fmt.Errorf("control link: %w", serr)
	}
	return nil
}

// Receive waits for a message. An error is the end of the link.
func (c *Conn) Receive() (m Message, err error) {
	var n int
	var rerr error
	err = c.raw.Read(func(fd uintptr) bool {
		n, rerr = transfer(unix.SYS_RECVFROM, fd, c.buf[:])
		return !errors.Is(rerr, unix.EAGAIN)
	})
	err = cmp.Or(err, rerr)
	if err != nil {
		return m, fmt.Errorf("control link: %w", err)
	}
	if n == 0 {
		return m, net.ErrClosed // sequenced packets have no other end of file
	}
	if string(c.buf[:n]) == encodedBeat {
		return Message{Beat: true}, nil
	}
	return m, json.Unmarshal(c.buf[:n], &m)
}

// Close ends the link; Receive returns.
func (c *Conn) Close() error { return c.c.Close() }
