package monitoring

import (
	"cmp"
	"encoding/json"
	"fmt"
	"path"
	"slices"
	"strings"
)

// maxTargetSources limits each list of a [Targets].
const maxTargetSources = 100

// Targets says where a scrape finds its exporters. The leader looks them up before each scrape.
type Targets struct {
	Files   []string    `json:"files,omitempty" doc:"Files in the format of Prometheus's file_sd, on both managers. The name may contain *."`
	DNS     []DNSTarget `json:"dns,omitempty"`
	Scheme  string      `json:"scheme,omitempty" enum:"http,https" doc:"Default http."`
	Path    string      `json:"path,omitempty" doc:"With any query parameters. Default /metrics."`
	Relabel []Relabel   `json:"relabel,omitempty" doc:"Prometheus's relabel_configs."`
}

// DNSTarget is a name whose records are exporters.
type DNSTarget struct {
	Name string `json:"name"`
	Type string `json:"type,omitempty" enum:"SRV,A,AAAA" doc:"Default SRV."`
	Port uint16 `json:"port,omitempty" doc:"Required for A and AAAA."`
}

// Relabel is one of Prometheus's relabelling rules, with its defaults.
type Relabel struct {
	Action       string   `json:"action,omitempty"`
	SourceLabels []string `json:"source_labels,omitempty"`
	Separator    *string  `json:"separator,omitempty"`
	Regex        *Pattern `json:"regex,omitempty"`
	Modulus      uint64   `json:"modulus,omitempty"`
	TargetLabel  string   `json:"target_label,omitempty"`
	Replacement  *string  `json:"replacement,omitempty"`
}

// String lists all that decides who receives the scrape's secrets.
func (t *Targets) String() string {
	doc, _ := json.Marshal(t) // it was decoded from JSON
	return string(doc)
}

func (t *Targets) validate() error {
	for _, file := range t.Files {
		_, malformed := path.Match(file, "")
		if !path.IsAbs(file) || malformed != nil || !slices.Contains([]string{".json", ".yml", ".yaml"}, path.Ext(file)) || strings.ContainsAny(path.Dir(file), "*?") {
			return invalidf("targets.files: %.200q is not an absolute path that ends in .json, .yml or .yaml, with * only in its last part", file)
		}
	}
	for _, d := range t.DNS {
		err := cmp.Or(require(d.Name != "", "targets.dns.name: is required"), oneOf("targets.dns.type", d.Type, "SRV", "A", "AAAA"),
			require(d.Port != 0 || cmp.Or(d.Type, "SRV") == "SRV", "targets.dns.port: is required for A and AAAA"))
		if err != nil {
			return err
		}
	}
	for _, r := range t.Relabel {
		if r.Regex == nil {
			continue
		}
		if err := r.Regex.validate("targets.relabel.regex"); err != nil {
			return err
		}
	}
	return cmp.Or(require(len(t.Files)+len(t.DNS) > 0, "targets: needs files or dns"),
		require(max(len(t.Files), len(t.DNS), len(t.Relabel)) <= maxTargetSources, fmt.Sprintf("targets: a list has more than %d entries", maxTargetSources)),
		oneOf("targets.scheme", t.Scheme, "http", "https"), require(t.Path == "" || t.Path[0] == '/', "targets.path: must start with /"))
}
