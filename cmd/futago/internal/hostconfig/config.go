package hostconfig

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"

	"github.com/pelletier/go-toml/v2"

	"github.com/futago/futago/cmd/futago/internal/cli"
	"github.com/futago/futago/internal/cluster/member"
	"github.com/futago/futago/internal/config"
	"github.com/futago/futago/internal/controller/local"
	"github.com/futago/futago/internal/failover/host/nodehost"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/atomicfile"
)

// NoRoom says in plain words that the disk is full.
func NoRoom(err error, file string) error {
	if errors.Is(err, syscall.ENOSPC) || errors.Is(err, syscall.EDQUOT) {
		return futago.Errorf(futago.CodeStorageFull, "no space for %s", file).WithAction("free up space or choose another location; no partial file was left").Wrap(err)
	}
	return err
}

// NodeConfigPath returns where groups.toml is, given the flag --config.
func NodeConfigPath(flag string) string {
	return filepath.Join(filepath.Dir(flag), nodehost.ConfigName)
}

// IsNode reports whether this host has opted in as the node of a pair.
func IsNode(flag string) bool {
	_, err := os.Stat(NodeConfigPath(flag))
	return err == nil
}

// Placement is where a new member lives and is reached.
type Placement struct {
	Config  string `help:"Configuration file; written when it does not exist." default:"${config}" type:"path"`
	Cluster string `help:"Address of this host for the other members." required:"" placeholder:"HOST:7701"`
	Address string `help:"Address of this host for clients of the API; default is the host of --cluster with the port of api_listen." placeholder:"HOST:7700"`
}

// LoadOrCreate reads the configuration, writing a default one first where there is none.
func (p *Placement) LoadOrCreate(e *cli.Env) (config.Config, error) {
	cfg, exists, err := p.LoadOrDefault(e)
	if err != nil || exists {
		return cfg, err
	}
	return cfg, p.Save(cfg)
}

// LoadOrDefault reads the configuration, or returns the default one where there is none.
func (p *Placement) LoadOrDefault(e *cli.Env) (cfg config.Config, exists bool, _ error) {
	if _, err := os.Stat(p.Config); err == nil {
		cfg, err := LoadConfig(e, p.Config)
		if err != nil {
			return cfg, true, err
		}
		return cfg, true, checkDataDir(cfg.DataDir)
	}
	cfg = config.Default()
	cfg.DataDir = e.Global.Dir
	return cfg, false, checkDataDir(cfg.DataDir)
}

// Save writes the configuration.
func (p *Placement) Save(cfg config.Config) error {
	if err := SaveConfig(p.Config, cfg); err != nil {
		return futago.Errorf(futago.CodeInvalid, "the configuration %s cannot be written", p.Config).
			WithAction("run this as root, or choose a writable location (--config, --dir)").Wrap(err)
	}
	return nil
}

// checkDataDir rejects a directory in which no Unix socket can be bound.
func checkDataDir(dir string) error {
	const limit = 107 - len("/"+local.SocketName) // sun_path, see unix(7)
	if len(filepath.Clean(dir)) > limit {
		return futago.Errorf(futago.CodeInvalid, "the path of the data directory %s is too long", dir).
			WithAction("use at most %d bytes, or a symbolic link with a shorter path", limit)
	}
	return nil
}

// LoadConfig reads the configuration. Its data_dir counts, and another one on
// the command line is a mistake.
func LoadConfig(e *cli.Env, path string) (config.Config, error) {
	cfg, err := config.Load(path)
	if err != nil {
		return cfg, err
	}
	if d := e.Global.Dir; d != cfg.DataDir && d != config.Default().DataDir {
		return cfg, futago.Errorf(futago.CodeInvalid, "--dir is %s, data_dir in %s is %s", d, path, cfg.DataDir).
			WithAction("change one of them, or name another configuration with --config")
	}
	return cfg, nil
}

// Addresses are where the new member is reached.
func (p *Placement) Addresses(cfg config.Config) member.Addresses {
	a := member.Addresses{Cluster: p.Cluster, API: p.Address}
	if a.API == "" {
		host, _, err := net.SplitHostPort(p.Cluster)
		_, port, err2 := net.SplitHostPort(cfg.APIListen)
		if err == nil && err2 == nil {
			a.API = net.JoinHostPort(host, port)
		}
	}
	return a
}

// Flag is how a later command names this configuration.
func (p *Placement) Flag() string {
	if p.Config == cli.DefaultConfig {
		return ""
	}
	return " --config " + p.Config
}

// Start is the command that runs this host: its service, if one is installed for this configuration.
func (p *Placement) Start() string {
	for _, dir := range []string{"/etc", "/usr/local/lib", "/usr/lib", "/lib"} {
		_, err := os.Stat(dir + "/systemd/system/futago.service")
		if err == nil && p.Config == cli.DefaultConfig {
			return "systemctl enable --now futago"
		}
	}
	return "futago controller" + p.Flag()
}

// DirFlag is how the operators' verbs name the data directory.
func DirFlag(cfg config.Config) string {
	if cfg.DataDir == config.Default().DataDir {
		return ""
	}
	return " --dir " + cfg.DataDir
}

// SaveConfig keeps a copy of a file with comments, because encoding drops them.
func SaveConfig[T config.Config | nodehost.Config](path string, cfg T) error {
	text, err := toml.Marshal(cfg)
	if err != nil {
		return err
	}
	if old, _ := os.ReadFile(path); bytes.ContainsRune(old, '#') { // a missing file has none
		if err := WriteSystemFile(path+".orig", string(old)); err != nil {
			return err
		}
	}
	return WriteSystemFile(path, string(text))
}

func WriteSystemFile(path, text string) error {
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		return err
	}
	return atomicfile.Write(path, []byte(text), 0o644)
}

func System(ctx context.Context, name string, args ...string) error {
	if out, err := exec.CommandContext(ctx, name, args...).CombinedOutput(); err != nil {
		return fmt.Errorf("%s %s: %w: %s", name, strings.Join(args, " "), err, bytes.TrimSpace(out))
	}
	return nil
}

// OnVirtualMachine reports whether systemd takes this host for a virtual machine.
func OnVirtualMachine(ctx context.Context) bool {
	return System(ctx, "systemd-detect-virt", "--vm", "--quiet") == nil
}
