package integration_test

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"golang.org/x/sys/unix"

	"github.com/futago/futago/integration/lab"
)

// sambaSettings are faults of what a host's Samba server goes by, and that of the other host
// does not. So a restart does not help, and a move does.
var sambaSettings = []serviceFault{
	{"wrong password", func(s *service, host string) (func() error, error) {
		undo, err := s.differ(host, ".samba/private/passdb.tdb", "", "")
		if err == nil {
			_, err = s.inside(host, fmt.Sprintf("printf 'other\nother\n' | smbpasswd -c %s/.samba/smb.conf -s root", s.dir))
		}
		return undo, errors.Join(err, s.signal(host, "smbd", unix.SIGTERM, 1)) // it keeps what it has until it is started anew
	}, true, 15 * time.Second, `does not let user root in: STATUS_LOGON_FAILURE`},
	{"share removed", func(s *service, host string) (func() error, error) {
		undo, err := s.differ(host, ".samba/smb.conf", "[files]", "[others]")
		return undo, errors.Join(err, s.signal(host, "smbd", unix.SIGHUP, 100))
	}, true, 15 * time.Second, `has no share files`},
	{"share became a printer", func(s *service, host string) (func() error, error) {
		undo, err := s.differ(host, ".samba/smb.conf", "[files]", "[files]\nprintable = yes\nprinting = bsd\nprint command = true\n")
		return undo, errors.Join(err, s.signal(host, "smbd", unix.SIGHUP, 100))
	}, true, 15 * time.Second, `share files on .* is no disk: it is a printer`},
}

// exportRemoved is the same for nfs-ganesha.
var exportRemoved = serviceFault{"export removed", func(s *service, host string) (func() error, error) {
	undo, err := s.differ(host, ".nfsd/ganesha.conf", "Export_Id = 1; Path = "+s.dir+"; Pseudo = "+s.dir, "Export_Id = 2; Path = /tmp; Pseudo = /others")
	return undo, errors.Join(err, s.signal(host, "ganesha.nfsd", unix.SIGHUP, 1))
}, true, 15 * time.Second, `does not export`}

// differ gives a host another text of one of the group's files, until undo. The other host has
// the file as it was.
func (s *service) differ(host, file, old, other string) (undo func() error, err error) {
	file = filepath.Join(s.dir, file)
	text, err := os.ReadFile(file)
	if err != nil {
		return nothing, err
	}
	own := filepath.Join(s.Lab.Dir(), host+"-"+filepath.Base(file))
	if err := os.WriteFile(own, []byte(strings.Replace(string(text), old, other, 1)), 0o600); err != nil {
		return nothing, err
	}
	_, err = s.inside(host, "mount --bind "+own+" "+file)
	return func() error { _, err := s.inside(host, "umount "+file); return err }, err
}

// inside runs a command line among the mounts and processes of a host's groups.
func (s *service) inside(host, line string) (output string, err error) {
	p, err := s.beside(host, "sh", "-c", line)
	if err != nil {
		return "", err
	}
	return s.Lab.Host(host).Run(s.t.Context(), p)
}

// beside is a process among the mounts and processes of a host's groups.
func (s *service) beside(host string, args ...string) (lab.Proc, error) {
	groups, err := s.Groups(host)
	return lab.Proc{Name: args[0], Path: "nsenter", Args: append([]string{fmt.Sprintf("--target=%d", groups), "--mount", "--pid"}, args...)}, err
}
