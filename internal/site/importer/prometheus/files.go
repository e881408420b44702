package prometheus

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/prometheus/common/model"
	"github.com/prometheus/prometheus/model/relabel"
	"go.yaml.in/yaml/v3"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/limits"
	"github.com/futago/futago/internal/text/lazy"
	"github.com/futago/futago/internal/text/textfile"
)

// unknown collects the settings that have no field, so that each can be named.
type unknown map[string]yaml.Node

// document is a configuration file, a file of scrape configurations, a rule file or a PrometheusRule resource.
type document struct {
	Global            *global     `yaml:"global"`
	ScrapeConfigs     []job       `yaml:"scrape_configs"`
	ScrapeConfigFiles []string    `yaml:"scrape_config_files"`
	RuleFiles         []string    `yaml:"rule_files"`
	Groups            []ruleGroup `yaml:"groups"`
	Kind              string      `yaml:"kind"`
	Other             unknown     `yaml:",inline"`
}

type global struct {
	ScrapeInterval     model.Duration `yaml:"scrape_interval"`
	ScrapeTimeout      model.Duration `yaml:"scrape_timeout"`
	EvaluationInterval model.Duration `yaml:"evaluation_interval"`
	SampleLimit        int            `yaml:"sample_limit"`
	Naming             naming         `yaml:",inline"`
	Other              unknown        `yaml:",inline"`
}

type job struct {
	Name            string              `yaml:"job_name"`
	Interval        model.Duration      `yaml:"scrape_interval"`
	Timeout         model.Duration      `yaml:"scrape_timeout"`
	Path            string              `yaml:"metrics_path"`
	Scheme          string              `yaml:"scheme"`
	Params          map[string][]string `yaml:"params"`
	HonorLabels     bool                `yaml:"honor_labels"`
	HonorTimestamps *bool               `yaml:"honor_timestamps"`
	SampleLimit     int                 `yaml:"sample_limit"`
	Static          []targetGroup       `yaml:"static_configs"`
	FileSD          []fileSD            `yaml:"file_sd_configs"`
	DNSSD           []dnsSD             `yaml:"dns_sd_configs"`
	Relabel         relabelRules        `yaml:"relabel_configs"`
	MetricRelabel   relabelRules        `yaml:"metric_relabel_configs"`
	Naming          naming              `yaml:",inline"`

	BasicAuth       basicAuth         `yaml:"basic_auth"`
	Authorization   authorization     `yaml:"authorization"`
	BearerToken     string            `yaml:"bearer_token"`
	BearerTokenFile string            `yaml:"bearer_token_file"`
	TLS             tlsConfig         `yaml:"tls_config"`
	ProxyURL        string            `yaml:"proxy_url"`
	Headers         map[string]header `yaml:"http_headers"`
	Other           unknown           `yaml:",inline"`
}

type relabelRules []*relabel.Config

// UnmarshalYAML refuses an unknown field, without which a rule would do something else.
func (r *relabelRules) UnmarshalYAML(n *yaml.Node) error {
	var fields []unknown
	if err := n.Decode(&fields); err != nil {
		return err
	}
	for _, rule := range fields {
		for name, value := range rule {
			if !slices.Contains(strings.Fields("source_labels separator regex modulus target_label replacement action"), name) {
				return fmt.Errorf("line %d: a relabelling rule has no field %s", value.Line, settingName(name))
			}
		}
	}
	return n.Decode((*[]*relabel.Config)(r))
}

type targetGroup struct {
	Targets []string          `yaml:"targets"`
	Labels  map[string]string `yaml:"labels"`
	Other   unknown           `yaml:",inline"`
}

type fileSD struct {
	Files   []string `yaml:"files"`
	Refresh string   `yaml:"refresh_interval"`
	Other   unknown  `yaml:",inline"`
}

type dnsSD struct {
	Names   []string `yaml:"names"`
	Type    string   `yaml:"type"`
	Port    uint16   `yaml:"port"`
	Refresh string   `yaml:"refresh_interval"`
	Other   unknown  `yaml:",inline"`
}

type basicAuth struct {
	User         string  `yaml:"username"`
	UserFile     string  `yaml:"username_file"`
	Password     string  `yaml:"password"`
	PasswordFile string  `yaml:"password_file"`
	Other        unknown `yaml:",inline"`
}

type authorization struct {
	Type        string  `yaml:"type"`
	Credentials string  `yaml:"credentials"`
	File        string  `yaml:"credentials_file"`
	Other       unknown `yaml:",inline"`
}

type tlsConfig struct {
	CA       string  `yaml:"ca"`
	CAFile   string  `yaml:"ca_file"`
	Cert     string  `yaml:"cert"`
	CertFile string  `yaml:"cert_file"`
	Key      string  `yaml:"key"`
	KeyFile  string  `yaml:"key_file"`
	Insecure bool    `yaml:"insecure_skip_verify"`
	Other    unknown `yaml:",inline"`
}

type header struct {
	Values  []string `yaml:"values"`
	Secrets []string `yaml:"secrets"`
	Files   []string `yaml:"files"`
	Other   unknown  `yaml:",inline"`
}

type ruleGroup struct {
	Name     string            `yaml:"name"`
	Interval model.Duration    `yaml:"interval"`
	Labels   map[string]string `yaml:"labels"`
	Rules    []rule            `yaml:"rules"`
	Other    unknown           `yaml:",inline"`
}

type rule struct {
	Alert         string            `yaml:"alert"`
	Record        string            `yaml:"record"`
	Expr          string            `yaml:"expr"`
	For           model.Duration    `yaml:"for"`
	KeepFiringFor model.Duration    `yaml:"keep_firing_for"`
	Labels        map[string]string `yaml:"labels"`
	Annotations   map[string]string `yaml:"annotations"`
	Other         unknown           `yaml:",inline"`
}

func readText(path string) (string, error) {
	f, err := os.Open(path)
	if err != nil {
		return "", futago.Errorf(futago.CodeInvalid, "%v", err)
	}
	defer f.Close()
	b, err := io.ReadAll(io.LimitReader(f, limits.FileBytes+1))
	if err == nil && len(b) > limits.FileBytes {
		err = fmt.Errorf("it exceeds the limit of %d MiB", limits.FileBytes>>20)
	}
	text := ""
	if err == nil {
		text, err = textfile.Decode(b)
	}
	if err != nil {
		return "", futago.Errorf(futago.CodeInvalid, "%s: %v", path, err)
	}
	return text, nil
}

// echoed finds where the YAML library repeats a file's text, which may be a password.
var echoed = lazy.MustCompile("(?s) `.*?`| '.*?'| into (\\[\\]|map\\[string\\])?\\*?(prometheus|relabel)\\.\\w+")

// readDocuments reads YAML, or JSON, which Prometheus also accepts everywhere.
func readDocuments[T any](path string) (list []T, _ error) {
	text, err := readText(path)
	if err != nil {
		return nil, err
	}
	if json.Valid([]byte(text)) { // YAML allows no tabs as indentation; within valid JSON they are never data
		text = strings.ReplaceAll(text, "\t", " ")
	}
	for d := yaml.NewDecoder(strings.NewReader(text)); ; {
		var v *T
		switch err := d.Decode(&v); {
		case errors.Is(err, io.EOF):
			return list, nil
		case err != nil:
			reason := strings.NewReplacer("yaml: unmarshal errors:\n  ", "", "yaml: ", "", "\n  ", "; ", "cannot unmarshal !!", "unexpected ").Replace(echoed().ReplaceAllString(err.Error(), ""))
			return nil, futago.Errorf(futago.CodeInvalid, "%s: %.400s", path, reason).WithAction("check the file with promtool")
		case v != nil:
			list = append(list, *v)
		}
	}
}

// beside resolves a path as Prometheus does: from the directory of its configuration.
func beside(dir, path string) string {
	if filepath.IsAbs(path) {
		return path
	}
	return filepath.Join(dir, path)
}
