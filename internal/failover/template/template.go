// Package template has definitions of failover groups to begin from: file servers on two
// hosts, in YAML, for people to edit.
package template

import (
	"bytes"
	"embed"
	"net/netip"
	"path"
	"strings"
	"sync"
	"text/template"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/text/lazy"
)

//go:embed *.yaml drbd.res
var files embed.FS

var templates = sync.OnceValue(func() *template.Template { return template.Must(template.ParseFS(files, "*")) })

// Kind names a template.
type Kind string

// The templates.
const (
	Samba   Kind = "samba"
	NFS     Kind = "nfs"         // the kernel's server
	Ganesha Kind = "nfs-ganesha" // one that is a process
)

// Values are what a template leaves open. [Values.Settled] has examples for those that are
// not given.
type Values struct {
	Name    string       // of the group
	Address netip.Prefix // the floating one, with its network's length
	// Device has the file system of Directory. Without one, both hosts must have the same
	// directory there by themselves.
	Device, Directory string
	Share             string // of Samba
	// User is an account of both hosts, with which the share is watched.
	User string
	// Network may mount the directory by NFS.
	Network netip.Prefix
	// Mirror is a DRBD resource that has the file system instead of Device, and Minor its device number.
	Mirror string
	Minor  int
	// Pair runs the group instead of the managers' hosts.
	Pair string
}

// Settled returns v with examples in place of what is not given.
func (v Values) Settled() Values {
	set := func(s *string, text string) {
		if *s == "" {
			*s = text
		}
	}
	set(&v.Name, "files")
	set(&v.Directory, "/srv/"+v.Name)
	set(&v.Share, v.Name)
	set(&v.User, "futago")
	if !v.Address.IsValid() {
		v.Address = netip.MustParsePrefix("192.0.2.20/24")
	}
	if !v.Network.IsValid() {
		v.Network = v.Address.Masked()
	}
	return v
}

// plain are texts that mean themselves in YAML, a shell, smb.conf and exports alike.
var plain = lazy.MustCompile(`^[A-Za-z0-9/][A-Za-z0-9._/=-]*$`)

// devicePath also has the characters of names below /dev/disk, which templates quote.
var devicePath = lazy.MustCompile(`^[A-Za-z0-9/][A-Za-z0-9._/=:+@-]*$`)

// Write returns a definition of the kind. It fails with CodeInvalid when a value would
// have to be quoted.
func Write(k Kind, v Values) ([]byte, error) {
	v = v.Settled()
	if err := v.check(); err != nil {
		return nil, err
	}
	v.Device = v.mounted()
	if v.Directory = path.Clean(v.Directory); !path.IsAbs(v.Directory) {
		return nil, futago.Errorf(futago.CodeInvalid, "the directory %s does not begin with /", v.Directory)
	}
	t := templates().Lookup(string(k) + ".yaml")
	if t == nil {
		return nil, futago.Errorf(futago.CodeNotFound, "there is no template %s", k)
	}
	var b bytes.Buffer
	err := t.Execute(&b, v)
	return b.Bytes(), err
}

func (v Values) check() error {
	for _, text := range []string{v.Name, v.Directory, v.Share, v.User, v.Mirror, v.Pair} {
		if text != "" && !plain.MatchString(text) {
			return unusable(text)
		}
	}
	if v.Device != "" && !devicePath.MatchString(v.Device) {
		return unusable(v.Device)
	}
	return v.checkMirror()
}

func unusable(text string) error {
	return futago.Errorf(futago.CodeInvalid, "%q cannot be used in a template", text).
		WithAction("use only letters, digits and . _ - /, then edit the output")
}

// NetBIOS is the name of the server in Samba's accounts, which has at most 15 characters.
func (v Values) NetBIOS() string {
	name := strings.ToUpper(strings.NewReplacer(".", "-", "_", "-").Replace(v.Name))
	return name[:min(len(name), 15)]
}

// Family is the name of the address's family below /proc/sys/net.
func (v Values) Family() string {
	if v.Address.Addr().Is4() {
		return "ipv4"
	}
	return "ipv6"
}

// Host is the address as ss has it, and as it stands before a port.
func (v Values) Host() string {
	if v.Address.Addr().Is4() {
		return v.Address.Addr().String()
	}
	return "[" + v.Address.Addr().String() + "]"
}

// Client is the network as it stands in exports.
func (v Values) Client() string {
	if v.Network.Addr().Is4() {
		return v.Network.String()
	}
	return "[" + v.Network.String() + "]"
}
