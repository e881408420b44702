package fileserver

import (
	"fmt"
	"os"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/futago/futago/internal/futago"
)

// Kind is one of the two commands.
type Kind string

// The commands.
const (
	Samba Kind = "sambamon"
	NFS   Kind = "nfsmon"
)

// PasswordVariable may hold the password, where no other user sees it.
const PasswordVariable = "FUTAGO_SMB_PASSWORD"

// What an option may be.
const (
	maxText   = 255   // bytes of an ID, a share or a directory
	maxNumber = 10000 // seconds and retries
	maxPort   = 1<<16 - 1
)

// What can be asked of a running monitor.
const (
	actionStop     = "-stop"
	actionPause    = "-pause"
	actionContinue = "-continue"
	actionShow     = "-disp"
	actionDelete   = "-del"
)

// options are a command line.
type options struct {
	id     string
	action string        // "" starts a monitor
	wait   time.Duration // for the end

	target            string // share or directory
	address           string // "" is this host
	port              uint16 // of NFS, 0 if the port mapper is asked
	user, password    string
	interval, timeout time.Duration
	retries           int
}

var validID = regexp.MustCompile(`^[A-Za-z0-9]+$`)

// Options with their value attached, like -i30.
var (
	attached     = regexp.MustCompile(`^(-passfile|-[a-z])(.*)$`)
	attachedWait = regexp.MustCompile(`^-stop\d+$`)
)

// parse reads a command line. An error is a *message.
func parse(kind Kind, args []string) (o options, err error) {
	o = options{wait: time.Minute, interval: 30 * time.Second, timeout: time.Minute, retries: 5, password: os.Getenv(PasswordVariable)}
	if len(args) == 0 || strings.HasPrefix(args[0], "-") {
		return o, usage(msgNoID, "the first argument is the monitor's ID, which is missing")
	}
	o.id, args = args[0], args[1:]
	if len(o.id) > maxText || !validID.MatchString(o.id) {
		return o, usage(msgBadParameter, "the ID %.20q is not made of at most %d letters and digits", o.id, maxText)
	}
	if len(args) == 1 && attachedWait.MatchString(args[0]) {
		args = []string{actionStop, args[0][len(actionStop):]}
	}
	if len(args) > 0 && isAction(args[0]) {
		return o, o.control(args)
	}
	for ; len(args) > 0; args = args[2:] {
		if m := attached.FindStringSubmatch(args[0]); m != nil && m[2] != "" && !isAction(args[0]) {
			args = append(m[1:], args[1:]...)
		}
		if len(args) == 1 {
			return o, usage(msgBadParameter, "%s is no option, or its value is missing", quoteOption(args[0]))
		}
		if err := o.set(kind, args[0], args[1]); err != nil {
			return o, err
		}
	}
	switch {
	case o.target == "" && kind == Samba:
		err = usage(msgNoTarget, "-s is missing, the share to watch")
	case o.target == "":
		err = usage(msgNoTarget, "-d is missing, the directory to watch")
	}
	return o, err
}

func isAction(s string) bool {
	switch s {
	case actionStop, actionPause, actionContinue, actionShow, actionDelete:
		return true
	}
	return false
}

// control reads what is asked of a running monitor.
func (o *options) control(args []string) error {
	o.action = args[0]
	if o.action == actionStop && len(args) == 2 {
		return seconds(actionStop, args[1], &o.wait)
	}
	if len(args) > 1 {
		return usage(msgBadParameter, "%s does not go with %s", args[1], args[0])
	}
	return nil
}

// set takes one option.
func (o *options) set(kind Kind, name, value string) error {
	switch samba := kind == Samba; {
	case name == "-s" && samba:
		return text(name, value, &o.target)
	case name == "-d" && !samba:
		if !strings.HasPrefix(value, "/") {
			return usage(msgBadParameter, "-d %.20q does not begin with /", value)
		}
		return text(name, value, &o.target)
	case name == "-a":
		return text(name, value, &o.address)
	case name == "-u" && samba:
		return text(name, value, &o.user)
	case name == "-p" && samba:
		o.password = value
		return nil
	case name == "-passfile" && samba:
		b, err := os.ReadFile(value)
		if err != nil {
			return systemError(err)
		}
		o.password = strings.TrimRight(string(b), "\r\n")
		return nil
	case name == "-n" && !samba:
		n, err := number(name, value, maxPort)
		o.port = uint16(n)
		return err
	case name == "-i":
		return seconds(name, value, &o.interval)
	case name == "-r":
		return seconds(name, value, &o.timeout)
	case name == "-c":
		n, err := number(name, value, maxNumber)
		o.retries = n
		return err
	}
	return usage(msgBadParameter, "%s has no option %s", kind, quoteOption(name))
}

func text(name, value string, to *string) error {
	if value == "" || len(value) > maxText {
		return usage(msgBadParameter, "%s takes 1 to %d bytes", name, maxText)
	}
	*to = value
	return nil
}

func number(name, value string, most int) (int, error) {
	n, err := strconv.Atoi(value)
	if err != nil || n < 1 || n > most {
		return 0, usage(msgBadParameter, "%s %.20q is not a number from 1 to %d", name, value, most)
	}
	return n, nil
}

func seconds(name, value string, to *time.Duration) error {
	n, err := number(name, value, maxNumber)
	*to = time.Duration(n) * time.Second
	return err
}

// quoteOption names a rejected argument. Its message becomes an event, so whatever may be a
// misplaced password is masked.
func quoteOption(arg string) string {
	if !strings.HasPrefix(arg, "-") {
		arg = "***"
	}
	return fmt.Sprintf("%.20q", arg)
}

func usage(number int, format string, args ...any) *message {
	return refuse(number, futago.CodeInvalid, format, args...)
}
