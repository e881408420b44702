// Package config holds futago.toml: the facts of one host that must be known
// before there is a leader. The controller and the manager of a host read the
// same file. What operators change at run time is in the replicated log instead.
package config

import (
	"errors"
	"io/fs"
	"net"
	"net/netip"
	"os"
	"reflect"
	"regexp"
	"strings"
	"time"

	"github.com/pelletier/go-toml/v2"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/text/textfile"
)

// Config is the content of the file. Listen addresses that are empty are not opened.
type Config struct {
	DataDir string `toml:"data_dir"`
	// APIListen serves the REST API and the console (HTTPS).
	APIListen string `toml:"api_listen"`
	// ClusterListen is the member link (mutual TLS).
	ClusterListen string `toml:"cluster_listen"`
	// MinFree is the room in bytes on the data directory's file system below
	// which the member steps down cleanly, before writes fail.
	MinFree ByteSize `toml:"min_free"`

	Syslog     SyslogConfig     `toml:"syslog"`
	SNMPTrap   SNMPTrapConfig   `toml:"snmptrap"`
	CustomTrap CustomTrapConfig `toml:"customtrap"`
	Spool      SpoolConfig      `toml:"spool"`
	Log        LogConfig        `toml:"log"`
	Runs       RunsConfig       `toml:"runs"`
	Transfers  TransfersConfig  `toml:"transfers"`

	Timing     Timing           `toml:"timing"`
	Controller ControllerConfig `toml:"controller"`
	Floating   FloatingConfig   `toml:"floating"`
	Health     HealthConfig     `toml:"health"`
	Groups     GroupsConfig     `toml:"groups"`
}

// SyslogConfig holds the syslog receivers' addresses.
type SyslogConfig struct {
	UDP string `toml:"udp"`
	TCP string `toml:"tcp"`
	TLS string `toml:"tls"`
	// MaxMessage is the longest message kept whole, in bytes: 1 KiB to 1 MiB.
	MaxMessage ByteSize `toml:"max_message"`
}

// SNMPTrapConfig holds the SNMP receiver's address.
type SNMPTrapConfig struct {
	UDP string `toml:"udp"`
}

// CustomTrapConfig holds the custom trap receivers' addresses.
type CustomTrapConfig struct {
	HTTP  string `toml:"http"`
	HTTPS string `toml:"https"`
}

// SpoolConfig limits the trap spool.
type SpoolConfig struct {
	MaxBytes ByteSize `toml:"max_bytes"`
}

// LogConfig limits the replicated log.
type LogConfig struct {
	// Keep is how much log stays behind a snapshot: a member that was away for
	// no more traffic than that catches up by it, and gets a copy of the
	// database otherwise. 1 MiB to 1 TiB, and never less than 1024 entries.
	Keep ByteSize `toml:"keep"`
}

// RunsConfig limits the history of commands on nodes. What counts is the leader's value.
type RunsConfig struct {
	// Keep is how long a run, and a session of jobs, is kept after its end: 1h to 87600h (ten
	// years).
	Keep futago.Duration `toml:"keep"`
}

// TransfersConfig limits the files that jobs have under way between nodes.
type TransfersConfig struct {
	// MaxBytes is for all of them together, at least 16MiB.
	MaxBytes ByteSize `toml:"max_bytes"`
}

// Default has the standard ports of each protocol; the custom trap port
// is that of Hinemos, so that senders need no change.
func Default() Config {
	return Config{
		DataDir: "/var/lib/futago", APIListen: ":7700", ClusterListen: ":7701",
		MinFree:    256 << 20,
		Syslog:     SyslogConfig{UDP: ":514", TCP: ":514", TLS: ":6514", MaxMessage: 64 << 10},
		SNMPTrap:   SNMPTrapConfig{UDP: ":162"},
		CustomTrap: CustomTrapConfig{HTTP: ":8082", HTTPS: ":8083"},
		Spool:      SpoolConfig{MaxBytes: 1 << 30},
		Log:        LogConfig{Keep: 256 << 20},
		Runs:       RunsConfig{Keep: futago.Duration(30 * 24 * time.Hour)},
		Transfers:  TransfersConfig{MaxBytes: 10 << 30},
		Timing:     Timing{Profile: Standard},
		Controller: ControllerConfig{Listen: ":7704", Peers: []string{}, User: "futago", SwitchesPerHour: 6},
		Floating:   FloatingConfig{Addresses: []netip.Prefix{}},
		Health:     defaultHealth(),
		Groups:     GroupsConfig{Fence: FenceReboot, RunDir: "/run/futago-groups"},
	}
}

// Load reads a TOML file over the defaults. A key that does not exist is
// an error that names the line, for a misspelt key is a setting that is
// silently not in force.
func Load(path string) (Config, error) {
	c := Default()
	if err := read(path, &c, "futago init or futago join", "futago controller"); err != nil {
		return c, err
	}
	return c, c.Validate()
}

// escapedPath finds a value like "C:\temp", in which \t would become a tab.
var escapedPath = regexp.MustCompile(`(?m)^[^#=\n]*= *"[A-Za-z]:\\[^\\]`)

// read reads a file over what is in c. Errors name the commands that write such a file and
// that explain it.
func read(path string, c any, writer, reader string) error {
	b, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return futago.Errorf(futago.CodeNotFound, "no configuration at %s", path).
			WithAction("create one with %s, or name it with --config", writer).Wrap(err)
	}
	if err != nil {
		return err
	}
	text, err := textfile.Decode(b)
	if err != nil {
		return futago.Errorf(futago.CodeInvalid, "%s %v", path, err)
	}
	if at := escapedPath.FindStringIndex(text); at != nil {
		return futago.Errorf(futago.CodeInvalid, "%s line %d: in double quotes, a backslash starts an escape", path, 1+strings.Count(text[:at[0]], "\n")).
			WithAction("put the path in single quotes")
	}
	err = toml.NewDecoder(strings.NewReader(text)).DisallowUnknownFields().Decode(c)
	if strict, ok := errors.AsType[*toml.StrictMissingError](err); ok {
		row, _ := strict.Errors[0].Position()
		return futago.Errorf(futago.CodeInvalid, "%s line %d: unknown key %q", path, row, strings.Join(strict.Errors[0].Key(), ".")).
			WithAction("correct or remove it; %s --help lists the keys", reader)
	}
	if de, ok := errors.AsType[*toml.DecodeError](err); ok {
		row, col := de.Position()
		return futago.Errorf(futago.CodeInvalid, "%s line %d column %d: %s", path, row, col, strings.TrimPrefix(de.Error(), "toml: "))
	}
	if err != nil {
		return futago.Errorf(futago.CodeInvalid, "%s: %v", path, err)
	}
	if key := unitless(reflect.ValueOf(c), ""); key != "" {
		return futago.Errorf(futago.CodeInvalid, "%s: %s has no unit, or is below 1ms", path, key).WithAction(`write it like "500ms" or "30s"`)
	}
	return nil
}

// Validate names the first wrong value by its key.
func (c Config) Validate() error {
	if c.DataDir == "" {
		return futago.Errorf(futago.CodeInvalid, "data_dir is empty")
	}
	for _, l := range []struct{ key, addr string }{
		{"api_listen", c.APIListen},
		{"cluster_listen", c.ClusterListen},
		{"syslog.udp", c.Syslog.UDP},
		{"syslog.tcp", c.Syslog.TCP},
		{"syslog.tls", c.Syslog.TLS},
		{"snmptrap.udp", c.SNMPTrap.UDP},
		{"customtrap.http", c.CustomTrap.HTTP},
		{"customtrap.https", c.CustomTrap.HTTPS},
		{"controller.listen", c.Controller.Listen},
	} {
		if l.addr == "" {
			continue
		}
		if _, port, err := net.SplitHostPort(l.addr); err != nil || port == "" {
			return futago.Errorf(futago.CodeInvalid, "%s = %q is not host:port", l.key, l.addr).WithAction(`write it like ":514" or "192.0.2.1:514"`)
		}
	}
	if c.ClusterListen == "" {
		return futago.Errorf(futago.CodeInvalid, "cluster_listen is empty")
	}
	if c.Syslog.MaxMessage < 1<<10 || c.Syslog.MaxMessage > 1<<20 {
		return futago.Errorf(futago.CodeInvalid, "syslog.max_message = %d is out of range", c.Syslog.MaxMessage).WithAction("use 1KiB to 1MiB")
	}
	if c.Spool.MaxBytes < 1<<20 {
		return futago.Errorf(futago.CodeInvalid, "spool.max_bytes = %d is too small", c.Spool.MaxBytes).WithAction("use at least 1MiB")
	}
	if c.Log.Keep < 1<<20 || c.Log.Keep > 1<<40 {
		return futago.Errorf(futago.CodeInvalid, "log.keep = %d is out of range", c.Log.Keep).WithAction("use 1MiB to 1024GiB")
	}
	if k := c.Runs.Keep.D(); k < time.Hour || k > 87600*time.Hour {
		return futago.Errorf(futago.CodeInvalid, "runs.keep = %s is out of range", k).WithAction("use 1h to 87600h")
	}
	if c.Transfers.MaxBytes < 16<<20 {
		return futago.Errorf(futago.CodeInvalid, "transfers.max_bytes = %d is too small", c.Transfers.MaxBytes).WithAction("use at least 16MiB")
	}
	for _, check := range []func() error{c.Timing.Validate, c.Controller.validate, c.Floating.validate, c.Health.validate, c.Groups.validate} {
		if err := check(); err != nil {
			return err
		}
	}
	return nil
}
