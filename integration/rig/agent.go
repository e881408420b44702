package rig

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/pelletier/go-toml/v2"
	"golang.org/x/sys/unix"

	"github.com/futago/futago/agent/journal"
	"github.com/futago/futago/internal/config"
	"github.com/futago/futago/internal/futago"
)

// What the commands of agents find in their environment.
const (
	HostVariable = "LAB_HOST" // where they run
	DirVariable  = "LAB_DIR"  // the lab's scratch directory, which all hosts share
)

// AgentBinary builds the small program that monitored hosts get, once in a test process.
// FUTAGO_AGENT_BIN names a ready one.
func AgentBinary(tb testing.TB) string {
	tb.Helper()
	if bin := os.Getenv("FUTAGO_AGENT_BIN"); bin != "" {
		return bin
	}
	return built(tb, "futago-agent", "")
}

// Configure writes the configuration of an agent, which reads it when it starts. All hosts
// of a lab share the machine's own name, so the agent calls its host as the lab does, unless
// configure changes that; it may be nil.
func (r *Rig) Configure(host string, configure func(*config.Agent)) {
	r.TB.Helper()
	c := config.DefaultAgent()
	c.DataDir, c.HostName = r.Path(host), host
	if configure != nil {
		configure(&c)
	}
	b, err := toml.Marshal(c)
	if err == nil {
		err = os.WriteFile(r.config(host), b, 0o600)
	}
	if err != nil {
		r.TB.Fatal(err)
	}
}

// Enrol makes a host an agent of the cluster that may act for nodes, or for those that fit
// it. Start starts it.
func (r *Rig) Enrol(host string, configure func(*config.Agent), nodes ...futago.FacilityID) {
	r.TB.Helper()
	r.Configure(host, configure)
	r.futago(host, "", "agent", "enrol", "--config", r.config(host), "--name", host, r.AgentToken(nodes...))
	r.addAgent(host)
}

// AgentToken lets one agent in that may act for nodes, or for those that fit its host.
func (r *Rig) AgentToken(nodes ...futago.FacilityID) (token string) {
	r.TB.Helper()
	args := []string{"token", "agent", "--dir", r.Path("a")}
	for _, n := range nodes {
		args = append(args, "--facility", string(n))
	}
	r.Await(time.Minute, "token for an agent", func() (err error) {
		token, err = r.try("a", "", args...)
		return err
	})
	return strings.TrimSpace(token)
}

// CopyAgent makes a host a copy of an agent's, with its certificate, its name and all that it
// knows. See [Rig.Configure].
func (r *Rig) CopyAgent(from, to string, configure func(*config.Agent)) {
	r.TB.Helper()
	if err := os.CopyFS(r.Path(to), os.DirFS(r.Path(from))); err != nil {
		r.TB.Fatal(err)
	}
	r.Configure(to, func(c *config.Agent) {
		c.HostName = from
		configure(c)
	})
	r.addAgent(to)
}

func (r *Rig) addAgent(host string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.agents[host] = true
}

// Agent runs a command of futago agent on an agent's host.
func (r *Rig) Agent(host, command string) (output string, err error) {
	return r.try(host, "", "agent", command, "--config", r.config(host))
}

// agent reports whether a host is an agent's.
func (r *Rig) agent(host string) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.agents[host]
}

// agentEnv is what an agent has in its environment, and so its commands.
func (r *Rig) agentEnv(host string) []string {
	return []string{HostVariable + "=" + host, DirVariable + "=" + r.Lab.Dir()}
}

// Journal returns what an agent has in hand, as it stands on its disk.
func (r *Rig) Journal(host string) []*journal.Run {
	r.TB.Helper()
	all, err := journal.Runs(r.Path(host))
	if err != nil {
		r.TB.Fatal(err)
	}
	return all
}

// KillShims kills the processes that hold the commands of an agent, and reports how many.
// The commands run on.
func (r *Rig) KillShims(host string) (killed int, err error) {
	for _, run := range r.Journal(host) {
		id, claimed, lerr := run.Holder()
		if lerr != nil || !claimed || !id.Alive() {
			continue // it has ended
		}
		if kerr := unix.Kill(id.PID, unix.SIGKILL); kerr == nil {
			killed++
		} else if !errors.Is(kerr, unix.ESRCH) {
			err = errors.Join(err, kerr)
		}
	}
	return killed, err
}

// Scratch is the path of a file in the lab's scratch directory.
func (r *Rig) Scratch(name string) string { return filepath.Join(r.Lab.Dir(), name) }
