package demo

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"strings"

	"github.com/futago/futago/internal/futago"
)

// Files in the demo's directory.
const (
	// shellFile prepares a terminal for the commands that the demo suggests.
	shellFile = "env.sh"
	// tokenFile has the API token of that terminal.
	tokenFile = "api-token"
	// programLink leads to the running program, which may have another path in a resumed demo.
	programLink = "program/futago"
)

// quote makes a string one word for the shell.
func quote(s string) string {
	const plain = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789/._-"
	if strings.Trim(s, plain) == "" {
		return s
	}
	return "'" + strings.ReplaceAll(s, "'", `'\''`) + "'"
}

func (d *demo) linkProgram() error {
	link := d.path(programLink)
	if err := os.MkdirAll(filepath.Dir(link), 0o700); err != nil {
		return err
	}
	if err := os.Remove(link); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return os.Symlink(d.exe, link)
}

// writeShellFile points the command line at both managers, so that commands work whichever of them is up.
func (d *demo) writeShellFile(ctx context.Context) error {
	if err := d.ensureToken(ctx); err != nil {
		return err
	}
	script := fmt.Sprintf(`# Read this file with the shell's dot command to use the demo.
export DEMO=%s HOST_A=%s HOST_B=%s
export PATH="$DEMO/%s:$PATH"
export FUTAGO_API="$HOST_A,$HOST_B" FUTAGO_CA="$DEMO/a/pki/ca.crt"
export FUTAGO_TOKEN="$(cat "$DEMO/%s")"

# leader_pid prints the process ID of the manager that leads now.
leader_pid() {
	cat "$DEMO/manager-$(futago status -o json | sed -n 's/^  "leader": "\(.*\)",$/\1/p').pid"
}
`, quote(d.o.Dir), d.hostA, d.hostB, filepath.Dir(programLink), tokenFile)
	return os.WriteFile(d.path(shellFile), []byte(script), 0o600)
}

// ensureToken creates an admin's API token, unless an earlier run did.
func (d *demo) ensureToken(ctx context.Context) error {
	if _, err := os.Stat(d.path(tokenFile)); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	request := struct {
		Name string      `json:"name"`
		Role futago.Role `json:"role"`
	}{d.user, futago.RoleAdmin}
	var created struct {
		Token string `json:"token"`
	}
	if err := d.submit(ctx, http.MethodPost, "tokens", request, &created); err != nil {
		return err
	}
	return os.WriteFile(d.path(tokenFile), []byte(created.Token+"\n"), 0o600)
}

// welcome is what the demo prints when it is ready. TestPrintedList runs its commands.
const welcome = `
Two managers replicate a Raft log, and each applies it to its own SQLite database. A witness breaks ties.
%[1]s
  Console     https://%[2]s:7700/  or  https://%[3]s:7700/   (the demo's own CA: accept the certificate)
  User        %[4]s      Password  %[5]s

Enter this line in another terminal, with its dot. It points futago at both managers:
     . %[6]s

1. Send a message to both managers. It is seen by a and b, and recorded once.
     for m in $HOST_A $HOST_B; do logger -n $m -P %[7]s -d --rfc5424=notime,notq "fuse blown"; done
     sleep 1; futago events fuse
2. Move the failover group web to the other host. Its page names the host: %[8]s
     futago groups move web --wait
3. Kill the group's process. Its monitor restarts it on the same host.
     kill -9 "$(cat "$DEMO/web.pid")"
     sleep 2; futago groups why web
4. Break a monitored shop. An alert opens, and this terminal announces its mail.
     touch "$DEMO/shop-broken"
     sleep 4; futago alerts --name storefront
5. Kill the leader during a job. The other manager takes over, and the job succeeds. The killed one returns after %[9]s.
     (sleep 1; kill -9 "$(leader_pid)") & futago job run shop --wait
     futago status
6. Repair the shop. The new leader sends the recovery mail, once.
     rm "$DEMO/shop-broken"

More to try: futago help --manual tutorial
Logs and mails are in %[10]s. Ctrl-C ends everything.
`

func (d *demo) explain() {
	fmt.Fprintf(d.o.Out, welcome, d.explainSamples(), d.hostA, d.hostB, d.user, d.secret,
		quote(d.path(shellFile)), portSyslog, d.pageURL(), d.o.Restart, d.o.Dir)
}

// explainSamples says which of the console's data is invented.
func (d *demo) explainSamples() string {
	switch {
	case d.hasSite():
		return "The network devices and the hosts in Tokyo and Osaka are simulated: their values and history are sample data.\n"
	case d.o.Rate > 0:
		return "The network devices are simulated: their values and traps are sample data.\n"
	default:
		return ""
	}
}
