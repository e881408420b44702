package fileserver

import (
	"errors"
	"fmt"
	"io"
	"strings"
	"syscall"
	"unicode/utf8"

	"github.com/futago/futago/internal/futago"
)

// The numbers of the messages. Scripts and people know them; see docs/guide/fileserver.md.
const (
	msgDetail       = 0 // how an NFS check failed
	msgStarted      = 1
	msgWatching     = 2
	msgStopped      = 3
	msgFailed       = 6
	msgPaused       = 7
	msgResumed      = 8
	msgBadParameter = 11
	msgNoTarget     = 12
	msgNoID         = 13
	msgInUse        = 14
	msgNotStopped   = 15
	msgSystem       = 42
	msgNoServer     = 61
	msgRefused      = 62
	msgShareType    = 63
	msgNotServed    = 64
	msgNegotiation  = 65
	msgNFS          = 66
	msgSocket       = 71
	msgConnect      = 72
	msgSend         = 73
	msgWait         = 74
	msgReceive      = 75
)

// message is what a monitor says. It is an error where it is the last word.
type message struct {
	number   int
	code     futago.Code
	severity futago.Severity
	text     string
	// cause is the same for messages that differ in times and numbers alone.
	cause string
	// check has the messages of the failed check that ended the monitor.
	check []*message
}

func (m *message) Error() string { return fmt.Sprintf("%d %s", m.number, m.text) }

// Unwrap lets callers ask for the code.
func (m *message) Unwrap() error { return &futago.Error{Code: m.code, Message: m.text} }

func inform(number int, format string, args ...any) *message {
	return &message{number: number, severity: futago.SeverityInfo, text: fmt.Sprintf(format, args...)}
}

// refuse makes a last word.
func refuse(number int, code futago.Code, format string, args ...any) *message {
	return &message{number: number, code: code, severity: futago.SeverityError, text: fmt.Sprintf(format, args...)}
}

// systemError is for what the operating system refuses.
func systemError(err error) *message {
	return refuse(msgSystem, futago.CodeInternal, "%s", withErrno(err))
}

// withErrno adds the number of a system error, which is the same in every language.
func withErrno(err error) string {
	if n, ok := errors.AsType[syscall.Errno](err); ok {
		return fmt.Sprintf("%v (errno %d)", err, int(n))
	}
	return err.Error()
}

// maxLine is the longest line of a message, without its end.
const maxLine = 255

// write writes a message in lines, each in one piece.
func write(w io.Writer, prefix string, m *message) {
	for text := fmt.Sprintf("%s: %d %s", prefix, m.number, m.text); text != ""; {
		var line string
		line, text = cut(text)
		_, _ = io.WriteString(w, line+"\n") // nobody reads it, then
	}
}

// cut takes a line from a text: up to the last blank that fits, if there is one.
func cut(text string) (line, rest string) {
	if len(text) <= maxLine {
		return text, ""
	}
	if at := strings.LastIndexByte(text[:maxLine+1], ' '); at > 0 {
		return text[:at], text[at+1:]
	}
	at := maxLine
	for at > maxLine-utf8.UTFMax && !utf8.RuneStart(text[at]) {
		at--
	}
	return text[:at], text[at:]
}
