// Package ocf knows the interface of OCF resource agents: their location, environment, exit
// codes and metadata.
package ocf

import (
	"cmp"
	"os"
	"path/filepath"
	"strings"
)

// The exit codes that Futago tells apart. All others are failures.
const (
	Success         = 0
	InvalidArgument = 2
	NotInstalled    = 5
	NotConfigured   = 6
	NotRunning      = 7
	Degraded        = 190
)

var codeNames = map[int]string{
	1: "OCF_ERR_GENERIC", InvalidArgument: "OCF_ERR_ARGS", 3: "OCF_ERR_UNIMPLEMENTED", 4: "OCF_ERR_PERM",
	NotInstalled: "OCF_ERR_INSTALLED", NotConfigured: "OCF_ERR_CONFIGURED", NotRunning: "OCF_NOT_RUNNING",
	8: "OCF_RUNNING_PROMOTED", 9: "OCF_FAILED_PROMOTED",
}

// CodeName returns the standard's name of a failure's exit code.
func CodeName(code int) string { return cmp.Or(codeNames[code], "unknown") }

// ReasonPrefix begins the line in which an agent explains its failure.
const ReasonPrefix = "ocf-exit-reason:"

func root() string { return cmp.Or(os.Getenv("OCF_ROOT"), "/usr/lib/ocf") }

// Name returns an agent's name as PROVIDER:NAME, without the class that Pacemaker writes before it.
func Name(agent string) string {
	if strings.Count(agent, ":") > 1 {
		return strings.TrimPrefix(agent, "ocf:")
	}
	return agent
}

// CheckLevel is the parameter that asks for a more thorough monitor action. It is a variable of its own.
const CheckLevel = "OCF_CHECK_LEVEL"

// commonParams are the parameters that every agent takes, although its metadata does not list them.
var commonParams = []string{CheckLevel, "trace_ra", "trace_file", "trace_dir"}

// Path returns the program of an agent with a valid name, such as heartbeat:pgsql.
func Path(agent string) string {
	provider, name, _ := strings.Cut(Name(agent), ":")
	return filepath.Join(root(), "resource.d", provider, name)
}

// Environment returns the variables for one instance of an agent.
func Environment(agent, instance string, params map[string]string) []string {
	provider, name, _ := strings.Cut(Name(agent), ":")
	env := []string{
		"OCF_ROOT=" + root(), "OCF_RA_VERSION_MAJOR=1", "OCF_RA_VERSION_MINOR=1", "OCF_EXIT_REASON_PREFIX=" + ReasonPrefix,
		"OCF_RESOURCE_PROVIDER=" + provider, "OCF_RESOURCE_TYPE=" + name, "OCF_RESOURCE_INSTANCE=" + instance,
	}
	for key, value := range params {
		if key != CheckLevel { // agents would apply it to every action
			env = append(env, "OCF_RESKEY_"+key+"="+value)
		}
	}
	return env
}
