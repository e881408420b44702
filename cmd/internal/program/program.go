// Package program is what the programs of Futago have in common: how a command line is
// read, how errors are shown, what the exit codes mean.
package program

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"os/signal"
	"reflect"
	"syscall"
	"time"

	"github.com/alecthomas/kong"

	"github.com/futago/futago/internal/futago"
)

// Globals are the flags of every command.
type Globals struct {
	Output   string `help:"How results are printed: ${enum}." short:"o" enum:"table,json,yaml" default:"table"`
	LogLevel string `help:"Log level of the daemons: ${enum}." enum:"debug,info,warn,error" default:"info" env:"FUTAGO_LOG_LEVEL"`
	LogJSON  bool   `help:"Daemons log JSON lines instead of text."`
}

// Logger is that of the daemons: text or JSON lines.
func (g *Globals) Logger(w io.Writer) *slog.Logger {
	var l slog.Level
	_ = l.UnmarshalText([]byte(g.LogLevel)) // kong has checked the word
	o := &slog.HandlerOptions{Level: l}
	if g.LogJSON {
		return slog.New(slog.NewJSONHandler(w, o))
	}
	return slog.New(slog.NewTextHandler(w, o))
}

// ExitCodes explains them in the help of a program.
const ExitCodes = `Exit codes: 0 done, 1 failed, 2 wrong usage, 3 not found, 4 not allowed,
5 unavailable (nothing was changed), 6 unknown (it may have taken effect),
7 there were changes (only apply --exit-code), 130 interrupted.`

// Exit codes, for scripts.
const (
	ExitOK = iota
	ExitFailed
	ExitUsage
	ExitNotFound
	ExitNotAllowed
	ExitUnavailable
	ExitUnknown
	ExitDiffers           // only on request
	ExitInterrupted = 130 // as shells have it: 128 + SIGINT
)

// ErrDiffers ends a command that has succeeded with [ExitDiffers], and without a message.
var ErrDiffers = Tell(errors.New("there are differences"))

func exitCode(err error) int {
	if errors.Is(err, ErrDiffers) {
		return ExitDiffers
	}
	switch futago.CodeOf(err) {
	case "":
		return ExitOK
	case futago.CodeInvalid:
		return ExitUsage
	case futago.CodeNotFound:
		return ExitNotFound
	case futago.CodeUnauthorized, futago.CodeForbidden:
		return ExitNotAllowed
	case futago.CodeUnavailable, futago.CodeNotLeader:
		return ExitUnavailable
	case futago.CodeUnknown:
		return ExitUnknown
	default:
		return ExitFailed
	}
}

// Line is a command line and where its output goes.
type Line struct {
	Args     []string
	Out, Err io.Writer
	// Grammar is a pointer to the tree of commands, for kong.
	Grammar     any
	Description string
	Vars        kong.Vars // in the help
	// Overview replaces the top-level help unless it is nil.
	Overview func(root *kong.Node) string
	// Footer, if set, returns what follows the help of a top-level command.
	Footer func(command string) string
	// ReadGrammar lists the commands that look at other commands, such as help.
	ReadGrammar []string
}

// Main runs a program until it ends or a signal does; a second one ends the process at
// once. It does not return.
func Main(run func(ctx context.Context, args []string, out, errw io.Writer) int) {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	context.AfterFunc(ctx, stop)
	code := run(ctx, os.Args[1:], os.Stdout, os.Stderr)
	stop()
	os.Exit(code)
}

// Run reads a command line, has the command run, and returns the exit code.
func Run(ctx context.Context, l Line, command func(*kong.Context) error) int {
	printed := -1
	p, err := kong.New(l.Grammar, kong.Name("futago"), kong.Description(l.Description), l.Vars, l.onlyNamedCommand(),
		kong.Writers(l.Out, l.Err), kong.Exit(func(n int) { printed = n }),
		kong.TypeMapper(reflect.TypeFor[time.Duration](), kong.MapperFunc(decodeDuration)),
		kong.TypeMapper(reflect.TypeFor[map[string]string](), kong.MapperFunc(decodeAssignment)),
		kong.PostBuild(listInPlural), kong.Help(l.help), kong.ConfigureHelp(kong.HelpOptions{Compact: true, FlagsLast: true}))
	if err != nil {
		fmt.Fprintln(l.Err, "futago:", err)
		return ExitFailed
	}
	acceptDelete(p.Model.Node)
	if len(l.Args) == 0 && l.Overview != nil {
		fmt.Fprintln(l.Err, l.Overview(p.Model.Node))
	}
	k, err := l.parse(p)
	if printed >= 0 { // help or version
		return printed
	}
	if err == nil {
		err = command(k)
	} else {
		err = l.usageError(err)
	}
	if ctx.Err() != nil && errors.Is(err, context.Canceled) {
		return ExitInterrupted
	}
	if _, told := errors.AsType[Told](err); err != nil && !told {
		fmt.Fprintln(l.Err, "futago:", err)
	}
	return exitCode(err)
}

// Told is an error that the command has shown in its own way.
type Told struct{ error }

// Tell makes an error Told.
func Tell(err error) error {
	if err == nil {
		return nil
	}
	return Told{err}
}

// Unwrap returns what was shown.
func (t Told) Unwrap() error { return t.error }

// helpFor names the help of the command that a wrong command line was about.
func helpFor(err error) string {
	if e, ok := errors.AsType[*kong.ParseError](err); ok && e.Context.Selected() != nil {
		return Path(e.Context.Selected()) + " --help"
	}
	return "futago --help"
}

// decodeDuration gives flags the spellings of files, such as 30d.
func decodeDuration(ctx *kong.DecodeContext, target reflect.Value) error {
	token, err := ctx.Scan.PopValue("duration")
	if err != nil {
		return err
	}
	var d futago.Duration
	err = d.UnmarshalText([]byte(token.String()))
	target.SetInt(int64(d))
	return err
}
