package ocf

import (
	"bytes"
	"cmp"
	"context"
	"encoding/xml"
	"errors"
	"io"
	"io/fs"
	"maps"
	"os"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/text/credential"
)

const (
	metadataTimeout = 10 * time.Second
	// defaultTimeout is Pacemaker's, for an action without advice.
	defaultTimeout = 20 * time.Second
)

// Metadata is an agent's description of itself.
type Metadata struct {
	Parameters []parameter `xml:"parameters>parameter"`
	Actions    []action    `xml:"actions>action"`
}

type parameter struct {
	Name     string `xml:"name,attr"`
	Required string `xml:"required,attr"`
	Content  struct {
		Type    string `xml:"type,attr"`
		Default string `xml:"default,attr"`
	} `xml:"content"`
}

type action struct {
	Name    string `xml:"name,attr"`
	Timeout string `xml:"timeout,attr"`
}

// Check returns the metadata of an agent on this host, if it can run with these parameters.
func Check(ctx context.Context, agent string, params map[string]string) (*Metadata, error) {
	m, err := Read(ctx, agent)
	if err != nil {
		return nil, err
	}
	return m, cmp.Or(m.checkStandalone(agent, params), m.checkParams(agent, params))
}

// Read asks an agent for its metadata.
func Read(ctx context.Context, agent string) (*Metadata, error) {
	ctx, cancel := context.WithTimeout(ctx, metadataTimeout)
	defer cancel()
	cmd := exec.CommandContext(ctx, Path(agent), "meta-data") //nolint:gosec // an installed agent that an admin has named
	cmd.Env = append(os.Environ(), Environment(agent, "metadata", nil)...)
	cmd.WaitDelay = time.Second
	out, err := cmd.Output()
	if errors.Is(err, fs.ErrNotExist) {
		return nil, futago.Errorf(futago.CodeInvalid, "ocf.agent: %s is not installed", Path(agent)).WithAction("install resource-agents on both hosts, or correct the name")
	}
	var m Metadata
	if err == nil {
		decoder := xml.NewDecoder(bytes.NewReader(out))
		decoder.Strict = false
		decoder.CharsetReader = func(_ string, r io.Reader) (io.Reader, error) { return r, nil } // the names are ASCII
		err = decoder.Decode(&m)
	}
	if err != nil {
		return nil, futago.Errorf(futago.CodeUnavailable, "cannot read the metadata of %s", agent).Wrap(err)
	}
	return &m, nil
}

func (m *Metadata) checkParams(agent string, params map[string]string) error {
	var names []string
	for _, p := range m.Parameters {
		names = append(names, p.Name)
	}
	for _, name := range slices.Sorted(maps.Keys(params)) {
		if !slices.Contains(names, name) && !slices.Contains(commonParams, name) {
			return futago.Errorf(futago.CodeInvalid, "ocf.params: %s has no parameter %q", agent, name).WithAction("use one of %v", names)
		}
	}
	for _, p := range m.Parameters {
		value := params[p.Name]
		switch {
		case value == "" && p.Required == "1" && p.Content.Default == "":
			return futago.Errorf(futago.CodeInvalid, "%s: it is missing", "ocf.params."+p.Name)
		case value != "" && !credential.IsSealed(value) && !p.accepts(value):
			return futago.Errorf(futago.CodeInvalid, "ocf.params.%s: the agent expects the type %s", p.Name, p.Content.Type)
		}
	}
	return nil
}

// accepts checks a value's type, unless the agent's own default contradicts that type.
func (p *parameter) accepts(value string) bool {
	mistyped := p.Content.Default != "" && !hasType(p.Content.Default, p.Content.Type)
	return mistyped || hasType(value, p.Content.Type)
}

func hasType(value, kind string) bool {
	switch kind {
	case "integer":
		_, err := strconv.ParseInt(value, 10, 64)
		return err == nil
	case "boolean": // Filesystem's force_unmount also takes "safe"
		return isOff(value) || slices.Contains([]string{"1", "true", "yes", "on", "safe"}, strings.ToLower(value))
	}
	return true
}

func isOff(value string) bool {
	return slices.Contains([]string{"", "0", "false", "no", "off", "none"}, strings.ToLower(value))
}

// Timeout returns the time that the agent advises for an action.
func (m *Metadata) Timeout(name string) time.Duration {
	for _, a := range m.Actions {
		if a.Name != name {
			continue
		}
		for _, unit := range []string{"", "s"} {
			d, err := time.ParseDuration(strings.TrimSuffix(a.Timeout, "in") + unit) // "2min" is "2m"
			if err == nil && d > 0 {
				return min(d, time.Hour)
			}
		}
	}
	return defaultTimeout
}
