package nodehost

import (
	"net"
	"path/filepath"
	"strconv"

	"github.com/futago/futago/internal/config"
	"github.com/futago/futago/internal/failover/groupdef"
	"github.com/futago/futago/internal/futago"
)

// ConfigName is the file with which a host opts in. It lies where a manager's host has futago.toml.
const ConfigName = "groups.toml"

// Config is its content.
type Config struct {
	// Node is the ID of this host's node.
	Node futago.FacilityID `toml:"node"`
	// AgentConfig is the agent.toml that leads to the identity and the managers.
	AgentConfig string `toml:"agent_config"`
	DataDir     string `toml:"data_dir"`
	// Listen is the address for the other node's requests.
	Listen string              `toml:"listen"`
	Groups config.GroupsConfig `toml:"groups"`
	Health Health              `toml:"health"`
}

// Health has the keys of that name in futago.toml that apply to a node.
type Health struct {
	Targets []string `toml:"targets"`
	Quorum  int      `toml:"quorum"`
}

// Default returns the configuration of most hosts, without a node.
func Default() Config {
	return Config{
		AgentConfig: filepath.Join(config.AgentDir(), "agent.toml"),
		DataDir:     "/var/lib/futago-groups",
		Listen:      ":7706",
		Groups:      config.Default().Groups,
	}
}

// Load reads and validates the file. A missing one is CodeNotFound, and leaves the defaults.
func Load(path string) (Config, error) {
	c := Default()
	const command = "futago groups enable"
	if err := config.ReadInto(path, &c, command, command); err != nil {
		return c, err
	}
	return c, c.Validate()
}

// Validate names the first wrong value by its key.
func (c *Config) Validate() error {
	_, port, _ := net.SplitHostPort(c.Listen) // an invalid address has no port
	number, err := strconv.ParseUint(port, 10, 16)
	switch {
	case !c.Node.Valid() || !groupdef.IsNode(futago.MemberID(c.Node)):
		return futago.Errorf(futago.CodeInvalid, "%q cannot be a node of a pair", c.Node).WithAction("use node IDs other than a, b and w")
	case err != nil || number == 0:
		return futago.Errorf(futago.CodeInvalid, "listen = %q is not a valid address", c.Listen).WithAction(`write it like ":7706"`)
	}
	return c.Host().Validate()
}

// Host returns the settings as those of a manager's host.
func (c *Config) Host() config.Config {
	host := config.Default()
	host.DataDir, host.Groups = c.DataDir, c.Groups
	host.Health.Targets, host.Health.Quorum = c.Health.Targets, c.Health.Quorum
	return host
}
