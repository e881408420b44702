package alertmanager_test

import (
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"testing"

	"go.yaml.in/yaml/v3"

	"github.com/futago/futago/internal/alert/amapi"
	"github.com/futago/futago/internal/test/tier"
)

var (
	files     = flag.String("files", "testdata/*.yml", "pattern of configuration files to compare with amtool")
	labelSets = flag.Int("label-sets", 25, "number of label sets for each file")
)

// routeTree has the settings that choose a receiver.
type routeTree struct {
	Receiver string            `yaml:"receiver,omitempty"`
	Match    map[string]string `yaml:"match,omitempty"`
	MatchRE  map[string]string `yaml:"match_re,omitempty"`
	Matchers []string          `yaml:"matchers,omitempty"`
	Continue bool              `yaml:"continue,omitempty"`
	Routes   []routeTree       `yaml:"routes,omitempty"`
}

var word = regexp.MustCompile(`[\w-]+`)

// collect numbers the receivers, and adds the words of each condition to the values of its label.
func (r *routeTree) collect(numbers map[string]int, values map[string][]string) {
	if r.Receiver != "" {
		if numbers[r.Receiver] == 0 {
			numbers[r.Receiver] = len(numbers) + 1
		}
		r.Receiver = fmt.Sprint("r", numbers[r.Receiver])
	}
	add := func(label, operand string) { values[label] = append(values[label], word.FindAllString(operand, -1)...) }
	for label, value := range r.Match {
		values[label] = append(values[label], value)
	}
	for label, expression := range r.MatchRE {
		add(label, expression)
	}
	for _, text := range r.Matchers {
		for _, m := range must(amapi.ParseMatchers(text)) {
			_, operand := m.Condition.Parts()
			add(m.Label, operand)
		}
	}
	for i := range r.Routes {
		r.Routes[i].collect(numbers, values)
	}
}

// TestFilesAgreeWithAmtool converts each file as it is, and compares its route tree with
// stand-ins for the receivers, because Futago has no channel for some.
func TestFilesAgreeWithAmtool(t *testing.T) {
	tier.Lab(t)
	paths := must(filepath.Glob(*files))
	if len(paths) == 0 {
		t.Fatal("no file matches", *files)
	}
	for _, path := range paths {
		t.Run(filepath.Base(path), func(t *testing.T) {
			convert(t, path)
			var doc struct{ Route routeTree }
			if err := yaml.Unmarshal(must(os.ReadFile(path)), &doc); err != nil {
				t.Fatal(err)
			}
			numbers, values := map[string]int{}, map[string][]string{"alertname": {"A"}}
			doc.Route.collect(numbers, values)
			text := append(must(yaml.Marshal(doc)), "receivers:\n"...)
			for i := range len(numbers) {
				text = fmt.Appendf(text, "- {name: r%d, webhook_configs: [{url: 'http://127.0.0.1/'}]}\n", i+1)
			}
			tree := filepath.Join(t.TempDir(), "alertmanager.yml")
			if err := os.WriteFile(tree, text, 0o600); err != nil {
				t.Fatal(err)
			}
			r, random, compared := convert(t, tree), rand.New(rand.NewPCG(1, 0)), map[string]bool{}
			for range *labelSets {
				var pairs []string
				for _, label := range slices.Sorted(maps.Keys(values)) {
					if label == "alertname" || random.IntN(4) > 0 {
						pairs = append(pairs, label+"="+pick(random, append(values[label], "other")...))
					}
				}
				if compared[fmt.Sprint(pairs)] {
					continue
				}
				compared[fmt.Sprint(pairs)] = true
				got, want := channels(t, r, pairs), amtoolReceivers(t, tree, pairs)
				if !slices.Equal(slices.Sorted(slices.Values(got)), want) {
					t.Fatalf("%q goes to %q, and in Alertmanager to %q\n%s", pairs, got, want, text)
				}
			}
			t.Logf("%d label sets agree", len(compared))
		})
	}
}
