package engine_test

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/engine"
	"github.com/futago/futago/internal/resource/yamljson"
)

// TestTree shows what each job waits for, also for other jobs.
func TestTree(t *testing.T) {
	r := newRig(t)
	r.nodes = []*futago.Node{{ID: "n1"}}
	units, err := yamljson.Read[futago.JobUnit]([]byte(`
id: u
jobs:
  - {id: a, name: First, on: n1, run: {command: x}}
  - id: net
    when: {all: [{job: a}, {time: "14:00"}]}
    jobs:
      - {id: b, on: n1, run: {command: x}}
  - {id: c, on: n1, run: {command: "x {{end.b}}"}}
`))
	if err != nil {
		t.Fatal(err)
	}
	if _, err := r.start(futago.JobSession{Unit: units[0]}); err != nil {
		t.Fatal(err)
	}
	var js []futago.SessionJob
	var rs []futago.SessionRun
	for k, j := range r.jobs {
		js, rs = append(js, j), slices.AppendSeq(rs, maps.Values(r.runs[k]))
	}
	var lines []string
	var show func(x *futago.SessionTree, indent string)
	show = func(x *futago.SessionTree, indent string) {
		line := fmt.Sprint(indent, x.Job, " ", x.Name, x.State, len(x.Runs))
		for _, w := range x.Waits {
			line += fmt.Sprintf("; %s %s", w.For, w.Detail)
		}
		lines = append(lines, line)
		for i := range x.Jobs {
			show(&x.Jobs[i], indent+" ")
		}
	}
	tree := engine.Tree(r.now, r.sessions["s1"], js, rs)
	show(&tree, "")
	want := `u running0
 a Firstrunning1; run s1~a~1:n1
 net waiting0; job a; time 
  b waiting0
 c waiting0; job b`
	if got := strings.Join(lines, "\n"); got != want {
		t.Errorf("%s", got)
	}
	if x := engine.Tree(r.now, futago.JobSession{ID: "s", Job: "nothing"}, nil, nil); x.Job != "" {
		t.Errorf("%+v", x)
	}
}
