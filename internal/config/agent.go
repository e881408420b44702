package config

import (
	"net"
	"net/url"
	"os"
	"path/filepath"
	"runtime"
	"time"

	"github.com/futago/futago/internal/futago"
)

// Agent is the content of agent.toml, the configuration of a monitored host. An empty one
// is enough: the enrolment tells the rest.
type Agent struct {
	DataDir string `toml:"data_dir"`
	// Managers are host:port of their APIs, in the order of trying; with none, those that
	// the enrolment named.
	Managers []string `toml:"managers"`
	// Proxy is the URL of an HTTP proxy; "" to do as the environment says (HTTPS_PROXY).
	Proxy string `toml:"proxy"`

	// HostName stands for the names that the host has.
	HostName string `toml:"host_name"`
	// Facilities are the nodes to serve, whatever the host is called.
	Facilities []futago.FacilityID `toml:"facilities"`

	// Hold is how long the managers may hold back the answer to a poll until there is
	// something to do, up to 15 minutes. With 0, the agent polls at its interval and listens
	// for awakes.
	Hold futago.Duration `toml:"hold"`
	// Interval is the time between two polls that are not held: 1 s to 1 h.
	Interval futago.Duration `toml:"interval"`
	// AwakePort is the UDP port for awakes, 0 for none.
	AwakePort uint16 `toml:"awake_port"`

	Runs AgentRuns `toml:"runs"`
}

// AgentRuns limits the runs on a host.
type AgentRuns struct {
	// Most is how many commands may run at once; more wait for their turn.
	Most int `toml:"most"`
	// KeepTail is how much of the end of each stream a result has at the most: up to 64 KiB.
	KeepTail ByteSize `toml:"keep_tail"`
	// KeepFiles is how much of each stream stays on the disk for those who follow the run.
	KeepFiles ByteSize `toml:"keep_files"`
	// DenyCommands refuses all runs and command monitors.
	DenyCommands bool `toml:"deny_commands,omitempty"`
	// DenyRoot refuses those that would act as root.
	DenyRoot bool `toml:"deny_root,omitempty"`
	// DenyRelay refuses all network checks, of other nodes and of localhost.
	DenyRelay bool `toml:"deny_relay,omitempty"`
	// DenyUpgrade refuses futago agent upgrade.
	DenyUpgrade bool `toml:"deny_upgrade,omitempty"`
}

// AgentDir is where an agent's configuration is.
func AgentDir() string {
	if runtime.GOOS == "windows" {
		return filepath.Join(os.Getenv("ProgramData"), "Futago")
	}
	return "/etc/futago"
}

func agentData() string {
	if runtime.GOOS == "windows" {
		return filepath.Join(AgentDir(), "agent")
	}
	return "/var/lib/futago-agent"
}

// DefaultAgent returns the configuration of most hosts.
func DefaultAgent() Agent {
	return Agent{
		DataDir: agentData(), Managers: []string{}, Facilities: []futago.FacilityID{},
		Hold: futago.Duration(10 * time.Minute), Interval: futago.Duration(30 * time.Second), AwakePort: futago.DefaultAwakePort,
		Runs: AgentRuns{Most: 100, KeepTail: futago.MaxKeptOutput, KeepFiles: 512 << 10},
	}
}

// LoadAgent reads agent.toml as [Load] does its file.
func LoadAgent(path string) (Agent, error) {
	a := DefaultAgent()
	if err := read(path, &a, "futago agent enrol", "futago agent run"); err != nil {
		return a, err
	}
	if err := a.Validate(); err != nil {
		return a, err
	}
	var err error
	a.DataDir, err = filepath.Abs(a.DataDir) // commands have their own directories
	return a, err
}

// Validate names the first wrong value by its key.
func (a Agent) Validate() error {
	wrong := func(key string, value any, advice string) error {
		return futago.Errorf(futago.CodeInvalid, "%s = %v is out of range", key, value).WithAction("use %s", advice)
	}
	for _, m := range a.Managers {
		if host, port, err := net.SplitHostPort(m); err != nil || host == "" || port == "" {
			return futago.Errorf(futago.CodeInvalid, "managers: %q is not host:port", m).WithAction(`write it like "futago1.example:7700"`)
		}
	}
	if u, err := a.ProxyURL(); err != nil || u != nil && u.Host == "" {
		return futago.Errorf(futago.CodeInvalid, "proxy is not a valid URL").WithAction(`write it like "http://proxy.example:3128"`)
	}
	switch {
	case a.DataDir == "":
		return futago.Errorf(futago.CodeInvalid, "data_dir is empty")
	case a.Hold < 0 || a.Hold.D() > 15*time.Minute:
		return wrong("hold", a.Hold.D(), "0s to 15m")
	case a.Interval.D() < time.Second || a.Interval.D() > time.Hour:
		return wrong("interval", a.Interval.D(), "1s to 1h")
	case a.Runs.Most < 1 || a.Runs.Most > 10_000:
		return wrong("runs.most", a.Runs.Most, "1 to 10000")
	case a.Runs.KeepTail > futago.MaxKeptOutput:
		return wrong("runs.keep_tail", a.Runs.KeepTail, "up to 64KiB")
	case a.Runs.KeepFiles > 1<<30:
		return wrong("runs.keep_files", a.Runs.KeepFiles, "up to 1GiB")
	}
	return nil
}

// Idle is how long a connection to the managers waits from one poll to the next: 0 where polls are held, or so
// rare that it is not worth keeping.
func (a Agent) Idle() time.Duration {
	if a.Hold > 0 || a.Interval.D() > time.Minute {
		return 0
	}
	return a.Interval.D()
}

// ProxyURL returns nil when no proxy is set.
func (a Agent) ProxyURL() (*url.URL, error) {
	if a.Proxy == "" {
		return nil, nil //nolint:nilnil // there is none, which is no error
	}
	return url.Parse(a.Proxy)
}
