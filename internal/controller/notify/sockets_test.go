package notify_test

import (
	"bufio"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/futago/futago/internal/controller/notify"
)

// serviceEnv makes this binary a service that reads one datagram from an address.
const serviceEnv = "FUTAGO_NOTIFY_TEST_ADDRESS"

func service(address string) error {
	n, err := notify.New()
	if err != nil {
		return err
	}
	kept, err := notify.Inherit(n)
	if err != nil {
		return err
	}
	if err := kept.Retain(address); err != nil {
		return err
	}
	var pc net.PacketConn
	if f := kept.Socket(address); f != nil {
		pc, err = net.FilePacketConn(f)
	} else if pc, err = net.ListenPacket("udp", address); err == nil { //nolint:noctx // it ends with the process
		err = kept.Keep(address, pc.(*net.UDPConn))
	}
	if err != nil {
		return err
	}
	fmt.Fprintln(os.Stdout, "bound")
	b := make([]byte, 100)
	k, _, err := pc.ReadFrom(b)
	fmt.Fprintf(os.Stdout, "%s\n", b[:k])
	return err
}

// startService starts it as systemd does, with the sockets of its store.
func startService(t *testing.T, address string, store ...*os.File) (*exec.Cmd, *bufio.Scanner) {
	t.Helper()
	var names []string
	for _, f := range store {
		names = append(names, f.Name())
	}
	// Only the process itself knows its number before it runs.
	cmd := exec.CommandContext(t.Context(), "sh", "-c", `LISTEN_PID=$$ exec "$0"`, os.Args[0])
	cmd.Env = append(os.Environ(), serviceEnv+"="+address, fmt.Sprintf("LISTEN_FDS=%d", len(store)), "LISTEN_FDNAMES="+strings.Join(names, ":"))
	if len(store) == 0 {
		cmd.Env = append(os.Environ(), serviceEnv+"="+address)
	}
	cmd.ExtraFiles, cmd.Stderr = store, os.Stderr
	out, err := cmd.StdoutPipe()
	if err == nil {
		err = cmd.Start()
	}
	if err != nil {
		t.Fatal(err)
	}
	lines := bufio.NewScanner(out)
	if lines.Scan(); lines.Text() != "bound" {
		t.Fatalf("%q, %v", lines.Text(), lines.Err())
	}
	return cmd, lines
}

// stored receives a message with a socket.
func (m manager) stored() *os.File {
	m.t.Helper()
	if err := m.c.SetReadDeadline(time.Now().Add(time.Minute)); err != nil {
		m.t.Fatal(err)
	}
	b, oob := make([]byte, 4096), make([]byte, 4096)
	n, k, _, _, err := m.c.ReadMsgUnix(b, oob)
	if err != nil {
		m.t.Fatal(err)
	}
	lines := strings.Split(string(b[:n]), "\n")
	if len(lines) != 3 || lines[0] != "FDSTORE=1" || lines[2] != "FDPOLL=0" {
		m.t.Fatalf("%q", lines)
	}
	messages, err := unix.ParseSocketControlMessage(oob[:k])
	if err != nil || len(messages) != 1 {
		m.t.Fatalf("%d messages, %v", len(messages), err)
	}
	fds, err := unix.ParseUnixRights(&messages[0])
	if err != nil || len(fds) != 1 {
		m.t.Fatalf("%d descriptors, %v", len(fds), err)
	}
	f := os.NewFile(uintptr(fds[0]), strings.TrimPrefix(lines[1], "FDNAME="))
	m.t.Cleanup(func() { f.Close() })
	return f
}

// What arrives between two processes of a service waits for the second one.
func TestSockets(t *testing.T) {
	m := listen(t, filepath.Join(t.TempDir(), "notify"))
	free, err := net.ListenPacket("udp", "127.0.0.1:0") //nolint:noctx // at once
	if err != nil {
		t.Fatal(err)
	}
	address := free.LocalAddr().String()
	free.Close()

	first, _ := startService(t, address)
	socket := m.stored()
	if err := first.Process.Kill(); err != nil {
		t.Fatal(err)
	}
	_ = first.Wait()                   // it was killed
	c, err := net.Dial("udp", address) //nolint:noctx // at once
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	if _, err := c.Write([]byte("while nobody lived")); err != nil {
		t.Fatal(err)
	}
	second, lines := startService(t, address, socket)
	if lines.Scan(); lines.Text() != "while nobody lived" {
		t.Errorf("%q, %v", lines.Text(), lines.Err())
	}
	if err := second.Wait(); err != nil {
		t.Error(err)
	}

	// A socket of an address that the service does not use any more is given back.
	other, _ := startService(t, "127.0.0.1:0", socket)
	if got, want := m.receive(), "FDSTOREREMOVE=1\nFDNAME="+socket.Name(); got != want {
		t.Errorf("%q, not %q", got, want)
	}
	if err := other.Process.Kill(); err != nil {
		t.Error(err)
	}
	_ = other.Wait() // it was killed
}
