package logtail

import (
	"context"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/test/tier"
	"github.com/futago/futago/internal/text/compiled"
)

// rig keeps only the stored state between reads, as if the agent restarted each time.
type rig struct {
	*testing.T
	dir    string
	log    monitoring.Log
	stored []byte
	ahead  time.Duration
}

func newRig(t *testing.T, l monitoring.Log) *rig {
	r := &rig{T: t, dir: t.TempDir(), log: l, stored: []byte("{}")}
	r.log.Path = filepath.Join(r.dir, l.Path)
	r.write("app.log", "history\n")
	r.write("app.log.1", "older history\n")
	r.expect()
	return r
}

func (r *rig) must(err error) {
	r.Helper()
	if err != nil {
		r.Fatal(err)
	}
}

func (r *rig) write(name, text string) {
	f, err := os.OpenFile(filepath.Join(r.dir, name), os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o600)
	r.must(err)
	defer f.Close()
	_, err = f.WriteString(text)
	r.must(err)
}

func (r *rig) shell(line string) {
	cmd := exec.CommandContext(r.Context(), "sh", "-c", line)
	cmd.Dir = r.dir
	if out, err := cmd.CombinedOutput(); err != nil {
		r.Fatalf("%s: %v: %s", line, err, out)
	}
}

func (r *rig) read() (lines []string) {
	for more := true; more; {
		var s State
		r.must(json.Unmarshal(r.stored, &s))
		b, err := New(&r.log).Read(r.Context(), s, time.Now().Add(r.ahead))
		r.must(err)
		r.stored, err = json.Marshal(b.State)
		r.must(err)
		for _, l := range b.Lines {
			lines = append(lines, l.Text)
		}
		more = b.More
	}
	return lines
}

func (r *rig) expect(want ...string) {
	r.Helper()
	if diff := cmp.Diff(want, r.read()); diff != "" {
		r.Fatalf("%.2000s", diff)
	}
}

func TestSlowPatternLosesNoRecord(t *testing.T) {
	r := newRig(t, monitoring.Log{Path: "app.log", Ignore: `\d{1,500}x`})
	long := strings.Repeat("a", 5000)
	r.write("app.log", "short\n"+long+"\nlast\n")
	var s State
	r.must(json.Unmarshal(r.stored, &s))
	ended, cancel := context.WithCancel(t.Context())
	cancel()
	b, err := New(&r.log).Read(ended, s, time.Now())
	if err == nil || len(b.Lines) != 1 {
		t.Fatalf("%d lines, %v", len(b.Lines), err)
	}
	r.stored, err = json.Marshal(b.State)
	r.must(err)
	r.expect(long, "last")
}

func TestLogrotate(t *testing.T) {
	tier.Lab(t)
	for i, options := range []string{"create", "nocreate", "copytruncate", "create compress", "copytruncate compress", "create compress delaycompress"} {
		for j, pattern := range []string{"app.log", "app*"} {
			t.Run(fmt.Sprint(options, j), func(t *testing.T) {
				r, random := newRig(t, monitoring.Log{Path: pattern}), rand.New(rand.NewPCG(uint64(i), uint64(j)))
				r.write("conf", fmt.Sprintf("%q {\nrotate 9\nmissingok\n%s\n}\n", r.dir+"/app.log", strings.ReplaceAll(options, " ", "\n")))
				var want []string
				for step := range 120 {
					switch n := random.IntN(5); {
					case n == 0 || step%8 == 7:
						r.expect(want...)
						want = nil
					case n == 1:
						r.shell("/usr/sbin/logrotate -f -s state conf")
					default:
						want = append(want, fmt.Sprint("line ", step, strings.Repeat(".", random.IntN(200))))
						r.write("app.log", want[len(want)-1]+"\n")
					}
				}
			})
		}
	}
}

func TestReadDuringRotation(t *testing.T) {
	r := newRig(t, monitoring.Log{Path: "app.log"})
	r.shell("echo a >>app.log; mv app.log.1 app.log.2; cp app.log app.log.1; echo b >>app.log")
	r.expect("a", "b")
	r.shell("echo longer than it was before >app.log")
	r.expect("longer than it was before")
	r.shell("echo c >>app.log; mv app.log app-monday.log; echo d >app.log")
	r.expect("c", "d")
	r.shell("echo late >>app-monday.log; : >app.log")
	r.expect("late")
	r.shell("echo d >app.log")
	r.expect("d")
	r.shell(": >app.log; truncate -s 1M app.log; echo after a hole >>app.log")
	r.expect("after a hole")
}

func TestMultiLineShiftJIS(t *testing.T) {
	r := newRig(t, monitoring.Log{Path: "*.log", Encoding: "shift_jis", Start: `^\d`, Ignore: "noise"})
	r.write("new.log", "1 \x8f\xe1\x8a") // cut inside a character
	r.expect()
	r.write("new.log", "\x51\n at \x95\x5c\r\n2\n noise\n3 last\n at y")
	r.expect("1 障害\n at 表")
	r.ahead += settle
	r.expect("3 last\n at y")
}

func TestOversizedRecordsAndBursts(t *testing.T) {
	for start, filler := range map[monitoring.Pattern]string{"": "xx", "^[a-c]": "\nx"} {
		r, long := newRig(t, monitoring.Log{Path: "app.log", Start: start}), "a"+strings.Repeat(filler, 2*chunkBytes)
		burst := strings.Repeat("b\n", 2*maxRecords+1)
		r.write("app.log", long+"\n"+burst+"c")
		r.expect(append([]string{long[:monitoring.MaxLineBytes]}, strings.Fields(burst)...)...)
	}
}

// FuzzSplit checks that records do not depend on where a read happens to end.
func FuzzSplit(f *testing.F) {
	f.Add("1 a\r\n b\n\n2 \xff\n3", uint8(4), true)
	f.Fuzz(func(t *testing.T, text string, cut uint8, multi bool) {
		r := New(&monitoring.Log{Start: map[bool]monitoring.Pattern{true: `^\d`}[multi]})
		data, f := []byte(text[:min(len(text), maxRecords)]), &file{cursor: &Cursor{}}
		var whole, parts Batch
		r.split(compiled.NewSearch(context.Background()), data, false, true, f, &whole)
		used := r.split(compiled.NewSearch(context.Background()), data[:min(len(data), int(cut))], false, false, f, &parts)
		r.split(compiled.NewSearch(context.Background()), data[used:], false, true, f, &parts)
		if diff := cmp.Diff(whole, parts, cmp.AllowUnexported(Batch{})); diff != "" {
			t.Error(diff)
		}
	})
}
