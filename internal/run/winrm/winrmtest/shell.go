package winrmtest

import (
	"bytes"
	"context"
	"crypto/rand"
	"encoding/base64"
	"fmt"
	"io"
	"path"
	"slices"
	"strconv"
	"strings"
	"time"
)

// receiveTimeout replaces the requested operation timeout, so that every slow command causes some.
const receiveTimeout = 200 * time.Millisecond

type shell struct {
	settings  item
	codePage  string
	processes map[string]*Process
}

// Process is a running command. Each write arrives in a reply of its own.
type Process struct {
	Line, Directory, CodePage string
	Env                       map[string]string
	Stdout, Stderr            io.Writer
	// Interrupted is closed by Ctrl-C. Killed is closed by termination or the shell's deletion.
	Interrupted, Killed <-chan struct{}

	interrupt, kill, closeInput context.CancelFunc
	inputClosed                 <-chan struct{}
	input                       []byte
	chunks                      chan string // closed on exit
	code                        uint32
}

// Stdin waits for all input.
func (p *Process) Stdin() io.Reader {
	<-p.inputClosed
	return bytes.NewReader(p.input)
}

type stream struct {
	name string
	of   *Process
}

func (s stream) Write(p []byte) (int, error) {
	for chunk := range slices.Chunk(p, 16<<10) {
		select {
		case s.of.chunks <- fmt.Sprintf(`<rsp:Stream Name="%s">%s</rsp:Stream>`, s.name, base64.StdEncoding.EncodeToString(chunk)):
		case <-s.of.Killed:
			return 0, io.ErrClosedPipe
		}
	}
	return len(p), nil
}

// Shells returns how many shells exist.
func (s *Server) Shells() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return len(s.shells)
}

// Reboot deletes all shells.
func (s *Server) Reboot() {
	s.mu.Lock()
	defer s.mu.Unlock()
	for id := range s.shells {
		s.deleteShell(id)
	}
}

func (s *Server) deleteShell(id string) {
	for _, p := range s.shells[id].processes {
		p.kill()
	}
	delete(s.shells, id)
}

var notFound = fault("InvalidSelectors", 0x8033805B, "The shell or command was not found.")

func (s *Server) shellAction(ctx context.Context, action string, r *request) string {
	id := r.Header.Selectors.child("ShellId").Text
	sh := s.shells[id]
	switch quota, _ := strconv.Atoi(s.Settings["winrs/MaxShellsPerUser"]); {
	case action == "Create" && len(s.shells) >= quota:
		return fault("InternalError", 0x803381A5, "The user has too many concurrent shells.")
	case action == "Create":
		id = rand.Text()
		s.shells[id] = &shell{r.Body.child("Shell"), r.Header.Options.child("WINRS_CODEPAGE").Text, map[string]*Process{}}
		return `<x:ResourceCreated><a:ReferenceParameters><w:SelectorSet><w:Selector Name="ShellId">` + id + `</w:Selector></w:SelectorSet></a:ReferenceParameters></x:ResourceCreated>`
	case sh == nil:
		return notFound
	case action == "Delete":
		s.deleteShell(id)
		return ""
	case action == "Command":
		return "<rsp:CommandResponse><rsp:CommandId>" + s.spawn(ctx, sh, r.Body.child("CommandLine")) + "</rsp:CommandId></rsp:CommandResponse>"
	}
	in := r.Body.child(action)
	id = in.Command + in.child("Stream").Command + in.child("DesiredStream").Command
	switch p := sh.processes[id]; {
	case p == nil:
		return notFound
	case action == "Receive":
		s.mu.Unlock()
		defer s.mu.Lock()
		return p.receive(ctx)
	case action == "Send":
		if data, _ := base64.StdEncoding.DecodeString(in.child("Stream").Text); len(data) > 0 {
			p.input = append(p.input, data...)
		}
		if in.child("Stream").End {
			p.closeInput()
		}
	case path.Base(in.child("Code").Text) == "terminate":
		p.kill()
		delete(sh.processes, id)
	default:
		p.interrupt()
	}
	return "<rsp:" + action + "Response/>"
}

func (s *Server) spawn(ctx context.Context, sh *shell, line item) (id string) {
	id = line.Command
	if id == "" || s.OwnIDs {
		id = rand.Text()
	}
	killed, kill := context.WithCancel(context.WithoutCancel(ctx))
	interrupted, interrupt := context.WithCancel(killed)
	closed, closeInput := context.WithCancel(killed)
	p := &Process{
		Line: strings.TrimSpace(line.child("Command").Text + " " + line.child("Arguments").Text), Directory: sh.settings.child("WorkingDirectory").Text,
		CodePage: sh.codePage, Env: map[string]string{}, Interrupted: interrupted.Done(), Killed: killed.Done(),
		interrupt: interrupt, kill: kill, closeInput: closeInput, inputClosed: closed.Done(), chunks: make(chan string, 64),
	}
	for _, v := range sh.settings.child("Environment").Items {
		p.Env[v.Name] = v.Text
	}
	p.Stdout, p.Stderr, sh.processes[id] = stream{"stdout", p}, stream{"stderr", p}, p
	go func() {
		p.code = s.run(p)
		close(p.chunks)
	}()
	return id
}

func (p *Process) receive(ctx context.Context) string {
	const reply = `<rsp:ReceiveResponse>%s<rsp:CommandState State="` + microsoft + `windows/shell/CommandState/%s">%s</rsp:CommandState></rsp:ReceiveResponse>`
	select {
	case chunk, running := <-p.chunks:
		if running {
			return fmt.Sprintf(reply, chunk, "Running", "")
		}
		select {
		case <-p.Killed:
			return notFound
		default:
			return fmt.Sprintf(reply, "", "Done", fmt.Sprintf("<rsp:ExitCode>%d</rsp:ExitCode>", p.code))
		}
	case <-ctx.Done():
	case <-time.After(receiveTimeout):
	}
	return fault("TimedOut", 0x80338029, "The operation timed out.")
}
