package task

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/futago"
)

// managers keep files in memory. Each part is lost once on its way.
type managers struct {
	parts map[string][]byte
	tried map[string]bool
	put   func(part string) error // may be nil
}

func (m *managers) lose(part string, again func(error)) {
	if !m.tried[part] {
		m.tried[part] = true
		again(errors.New("lost"))
	}
}

func (m *managers) Put(_ context.Context, to string, data []byte, again func(error)) error {
	part, _, _ := strings.Cut(path.Base(to), "?")
	m.lose(part, again)
	m.parts[part] = bytes.Clone(data)
	if m.put != nil {
		return m.put(part)
	}
	return nil
}

func (m *managers) Get(_ context.Context, from string, buf []byte, again func(error)) (int, error) {
	part := path.Base(from)
	m.lose("get "+part, again)
	data, ok := m.parts[part]
	if !ok {
		return 0, futago.Errorf(futago.CodeNotFound, "there is no %s", part)
	}
	return copy(buf, data), nil
}

// rig is a directory to send from and one to receive in.
type rig struct {
	t         *testing.T
	m         *managers
	from, to  string
	out, note bytes.Buffer
}

func newRig(t *testing.T) *rig {
	r := &rig{t: t, m: &managers{parts: map[string][]byte{}, tried: map[string]bool{}}, from: t.TempDir(), to: t.TempDir()}
	return r
}

func (r *rig) run(task futago.JobTransfer) error {
	r.t.Helper()
	b, err := json.Marshal(futago.JobTask{Transfer: &task})
	if err != nil {
		r.t.Fatal(err)
	}
	t, err := Parse(b)
	if err != nil {
		r.t.Fatal(err)
	}
	value, err := t.Run(r.t.Context(), Env{
		Run: "s~copy:n", Stdout: &r.out, Stderr: &r.note, Managers: func() (Managers, error) { return r.m, nil }, As: func(_ string, f func() error) error { return f() },
	})
	if (value == 0) != (err == nil) {
		r.t.Errorf("%d with %v", value, err)
	}
	return err
}

func (r *rig) send(path string) error {
	r.t.Helper()
	return r.run(futago.JobTransfer{Path: filepath.Join(r.from, path), Step: futago.JobSend})
}

func (r *rig) receive(mode string) error {
	r.t.Helper()
	return r.run(futago.JobTransfer{Directory: r.to, Mode: mode, Step: futago.JobReceive})
}

// got is what stands in the directory, temporary files too.
func (r *rig) got() []string {
	entries, err := os.ReadDir(r.to)
	if err != nil {
		r.t.Fatal(err)
	}
	var names []string
	for _, e := range entries {
		names = append(names, e.Name())
	}
	return names
}

func TestTransfer(t *testing.T) {
	r := newRig(t)
	large := bytes.Repeat([]byte("0123456789abcdef"), futago.MaxFilePart/16*2+5)
	large[len(large)-1] = 'x'
	for name, text := range map[string]string{"a.csv": "one", "b.csv": "", "c.csv": string(large), "d.txt": "no", ".e.csv": "no"} {
		write(t, filepath.Join(r.from, name), text)
	}
	write(t, r.to+"/a.csv", "before")
	if err := errors.Join(r.send("*.csv"), r.receive("")); err != nil {
		t.Fatal(err)
	}
	if got := r.got(); !slices.Equal(got, []string{"a.csv", "b.csv", "c.csv"}) {
		t.Errorf("%q", got)
	}
	for _, name := range r.got() {
		want, err := os.ReadFile(filepath.Join(r.from, name))
		have, rerr := os.ReadFile(filepath.Join(r.to, name))
		info, serr := os.Stat(filepath.Join(r.to, name))
		if err := errors.Join(err, rerr, serr); err != nil || !bytes.Equal(have, want) || info.Mode().Perm() != 0o640 {
			t.Errorf("%s: %d of %d bytes, %v, %v", name, len(have), len(want), info.Mode(), err)
		}
	}
	sum := sha256.Sum256([]byte("one"))
	if line := hex.EncodeToString(sum[:]) + "  " + r.to + "/a.csv\n"; !strings.Contains(r.out.String(), line) || strings.Count(r.note.String(), "lost") != 2 {
		t.Errorf("it writes %q and %q", r.out.String(), r.note.String())
	}
	if err := r.receive("4750"); err != nil {
		t.Fatal(err)
	}
	if info, err := os.Stat(r.to + "/a.csv"); err != nil || info.Mode() != 0o750|os.ModeSetuid {
		t.Errorf("%v, %v", info.Mode(), err)
	}
}

// TestSend_Refusals has sources that cannot be sent as they are.
func TestSend_Refusals(t *testing.T) {
	r := newRig(t)
	secret := filepath.Join(t.TempDir(), "secret")
	write(t, secret, "secret")
	write(t, r.from+"/real", "x")
	for _, link := range [][2]string{{secret, "out.lnk"}, {"real", "in.txt"}, {"nowhere", "broken.csv"}} {
		if err := os.Symlink(link[0], filepath.Join(r.from, link[1])); err != nil {
			t.Fatal(err)
		}
	}
	if err := os.Mkdir(r.from+"/dir", 0o700); err != nil {
		t.Fatal(err)
	}
	for path, want := range map[string]string{
		"none": "there is no file", "*.csv": "there is no file", "dir": "there is no file", "*.lnk": "a symbolic link that points outside its directory", "*.txt": "", "out.lnk": "",
		"../../../../../../../../dev/null": "not a regular file",
	} {
		if err := r.send(path); (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v", path, err)
		}
	}
	r.m.put = func(part string) error {
		return errors.Join(os.WriteFile(r.from+"/real", []byte("y"), 0o600), os.Chtimes(r.from+"/real", time.Unix(1, 0), time.Unix(1, 0)))
	}
	if err := r.send("real"); futago.CodeOf(err) != futago.CodeConflict || !strings.Contains(err.Error(), "modified while") {
		t.Errorf("a file that changes: %v", err)
	}
	r.m.put = func(string) error {
		f, err := os.OpenFile(r.from+"/real", os.O_APPEND|os.O_WRONLY, 0)
		if err == nil {
			_, err = f.WriteString("more")
		}
		return errors.Join(err, f.Close())
	}
	if err := r.send("real"); err != nil {
		t.Errorf("a file that grows: %v", err)
	}
}

// TestReceive_Hostile has another host say what the files are.
func TestReceive_Hostile(t *testing.T) {
	sum := sha256.Sum256([]byte("x"))
	x := hex.EncodeToString(sum[:])
	for _, name := range []string{"../x", "/etc/x", "a/b", "..", ".", "", "a/../../x"} {
		r := newRig(t)
		b, err := json.Marshal(list{Files: []file{{Name: "fine", Sum: x, Parts: []string{x}}, {Name: name, Sum: x, Parts: []string{x}}}})
		if err != nil {
			t.Fatal(err)
		}
		r.m.parts = map[string][]byte{listPart: b, x: []byte("x")}
		if err := r.receive(""); futago.CodeOf(err) != futago.CodeInvalid || len(r.got()) != 0 {
			t.Errorf("%q: %v, %q", name, err, r.got())
		}
	}
	r := newRig(t)
	b, err := json.Marshal(list{Files: []file{{Name: "x", Mode: 0o4755, Sum: x, Parts: []string{x}}}})
	if err != nil {
		t.Fatal(err)
	}
	r.m.parts = map[string][]byte{listPart: b, x: []byte("x")}
	if err := r.receive(""); err != nil {
		t.Fatal(err)
	}
	if info, err := os.Stat(r.to + "/x"); err != nil || info.Mode() != 0o755 {
		t.Errorf("%v, %v", info.Mode(), err)
	}
}

// TestReceive_Refusals must not touch what stands there.
func TestReceive_Refusals(t *testing.T) {
	r := newRig(t)
	write(t, r.from+"/a", "new")
	write(t, r.to+"/a", "old")
	if err := r.send("a"); err != nil {
		t.Fatal(err)
	}
	good := maps.Clone(r.m.parts)
	for part := range good {
		if part != listPart {
			r.m.parts[part] = []byte("bad")
		}
	}
	if err := r.receive(""); futago.CodeOf(err) != futago.CodeCorrupt {
		t.Errorf("another content: %v", err)
	}
	for part := range good {
		if part != listPart {
			delete(r.m.parts, part)
		}
	}
	if err := r.receive(""); futago.CodeOf(err) != futago.CodeNotFound {
		t.Errorf("a lost part: %v", err)
	}
	if b, err := os.ReadFile(r.to + "/a"); string(b) != "old" || err != nil || len(r.got()) != 1 {
		t.Errorf("%q, %v, %q", b, err, r.got())
	}
	r.m.parts = good
	if err := errors.Join(os.Remove(r.to+"/a"), os.Mkdir(r.to+"/a", 0o700)); err != nil {
		t.Fatal(err)
	}
	if err := r.receive(""); err == nil || !strings.Contains(err.Error(), "cannot be written") {
		t.Errorf("a directory in its place: %v", err)
	}
	r.to += "/none"
	if err := r.receive(""); err == nil || !strings.Contains(err.Error(), "create it on this host") {
		t.Errorf("no directory: %v", err)
	}
}
