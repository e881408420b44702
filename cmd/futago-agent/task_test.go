//go:build linux

package main

import (
	"bytes"
	"encoding/json"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/test/tier"
)

// do has the agent do a task.
func (s *site) do(run string, task futago.JobTask) {
	s.t.Helper()
	b, err := json.Marshal(task)
	if err != nil {
		s.t.Fatal(err)
	}
	s.order(futago.RunOrder{Run: run, Task: b})
}

// A task outlives its agent, can be stopped, and ends with any value.
func TestTask(t *testing.T) {
	s := newSite(t)
	h := newHost(t, s, "")
	h.start()
	dir := t.TempDir()
	s.do("file", futago.JobTask{File: &futago.JobFile{Path: dir + "/*.csv", Event: "created"}})
	s.do("stopped", futago.JobTask{File: &futago.JobFile{Path: dir + "/never"}})
	s.do("late", futago.JobTask{File: &futago.JobFile{Path: dir + "/never", Timeout: futago.Duration(time.Millisecond)}})
	if r := s.result("late"); r.End != futago.RunExited || r.ExitCode != 1 || !strings.Contains(r.Detail, "no matching file event within 1ms") {
		t.Errorf("%+v", r)
	}
	shims := map[string]string{}
	for end := time.Now().Add(patience); (shims["file"] == "" || shims["stopped"] == "") && time.Now().Before(end); time.Sleep(10 * time.Millisecond) {
		shims = h.shims()
	}
	if shims["file"] == "" || shims["stopped"] == "" {
		t.Fatalf("only %d tasks have a process", len(shims))
	}
	h.kill()
	time.Sleep(100 * time.Millisecond) // it has begun, or else it begins now and sees the file come again
	h.start()
	s.stop("stopped")
	if r := s.result("stopped"); r.End != futago.RunSignalled || !strings.Contains(r.Detail, "terminated by a stop request") {
		t.Errorf("%+v", r)
	}
	if err := os.WriteFile(dir+"/a.csv", nil, 0o600); err != nil {
		t.Fatal(err)
	}
	if r := s.result("file"); r.End != futago.RunExited || r.ExitCode != 0 || string(r.Stdout.Tail) != dir+"/a.csv\n" {
		t.Errorf("%+v", r)
	}
	web := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.WriteHeader(http.StatusServiceUnavailable)
		_, _ = io.Copy(w, r.Body)
	}))
	defer web.Close()
	s.do("http", futago.JobTask{HTTP: &futago.JobHTTP{URL: web.URL, Method: http.MethodPost, Body: "it's so"}})
	if r := s.result("http"); r.End != futago.RunExited || r.ExitCode != 503 || string(r.Stdout.Tail) != "it's so" {
		t.Errorf("%+v", r)
	}
	s.order(futago.RunOrder{Run: "newer", Task: json.RawMessage(`{"file":{"path":"/x","color":"red"}}`)})
	if r := s.result("newer"); r.End != futago.RunNotStarted || !strings.Contains(r.Detail, `does not support this kind of job`) || !strings.Contains(r.Detail, "color") {
		t.Errorf("%+v", r)
	}
}

// shims returns /proc/PID/status of the processes that do a task, by its run.
func (h *host) shims() map[string]string {
	found := map[string]string{}
	notes, err := filepath.Glob(h.dir + "/runs/*/command")
	if err != nil {
		h.t.Fatal(err)
	}
	for _, note := range notes {
		b, err := os.ReadFile(note)
		if err != nil {
			continue // it has just ended
		}
		var id struct{ PID json.Number }
		if err := json.NewDecoder(bytes.NewReader(b)).Decode(&id); err != nil {
			continue // or begins
		}
		status, err := os.ReadFile("/proc/" + id.PID.String() + "/status")
		order, oerr := filepath.Glob(filepath.Dir(note) + "/held-*")
		if err != nil || oerr != nil || len(order) == 0 {
			continue
		}
		text, err := os.ReadFile(order[0])
		if err != nil {
			continue
		}
		var o struct{ Run futago.RunOrder }
		if err := json.NewDecoder(bytes.NewReader(text)).Decode(&o); err == nil {
			found[o.Run.Run] = string(status)
		}
	}
	return found
}

// The server may still carry out a POST that has timed out or was stopped.
func TestTask_UnansweredPost(t *testing.T) {
	s := newSite(t)
	h := newHost(t, s, "")
	h.start()
	called := make(chan struct{}, 2)
	web := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		called <- struct{}{}
		<-r.Context().Done()
	}))
	defer web.Close()
	post := futago.JobHTTP{URL: web.URL, Method: http.MethodPost}
	s.do("stopped", futago.JobTask{HTTP: &post})
	<-called
	s.stop("stopped")
	post.Timeout = futago.Duration(time.Second)
	s.do("late", futago.JobTask{HTTP: &post})
	for _, run := range []string{"stopped", "late"} {
		if r := s.result(run); r.End != futago.RunIndeterminate || !strings.Contains(r.Detail, "may have taken effect") {
			t.Errorf("%s: %+v", run, r)
		}
	}
}

// A task whose process is killed may have done everything or nothing.
func TestTask_Killed(t *testing.T) {
	s := newSite(t)
	h := newHost(t, s, "")
	h.start()
	called := make(chan struct{}, 1)
	web := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		called <- struct{}{}
		<-r.Context().Done()
	}))
	defer web.Close()
	s.do("r", futago.JobTask{HTTP: &futago.JobHTTP{URL: web.URL}})
	<-called
	_, rest, _ := strings.Cut(h.shims()["r"], "\nPid:\t")
	line, _, _ := strings.Cut(rest, "\n")
	pid := 0
	if err := json.Unmarshal([]byte(line), &pid); err != nil || pid < 2 {
		t.Fatalf("pid %q, %v", line, err)
	}
	if err := syscall.Kill(pid, syscall.SIGKILL); err != nil {
		t.Fatal(err)
	}
	if r := s.result("r"); r.End != futago.RunIndeterminate || !strings.Contains(r.Detail, "was killed before the end") {
		t.Errorf("%+v", r)
	}
}

// Files reach another directory over managers that lose every second answer, with the
// owner that the job names, and with no more than his rights.
func TestTask_Transfer(t *testing.T) {
	tier.Lab(t)
	if os.Geteuid() != 0 {
		t.Skip("only root can write files for others")
	}
	s := newSite(t)
	h := newHost(t, s, "")
	from, to := t.TempDir(), t.TempDir()
	if err := os.Chmod(filepath.Dir(from), 0o755); err != nil { // of the test
		t.Fatal(err)
	}
	large := bytes.Repeat([]byte("futago\n"), futago.MaxFilePart/3)
	if err := os.WriteFile(from+"/large", large, 0o604); err != nil {
		t.Fatal(err)
	}
	n := 0
	s.reached = func(path string) bool {
		s.mu.Lock()
		defer s.mu.Unlock()
		if strings.HasPrefix(path, "/agent/v1/files/") {
			n++
		}
		return n%2 == 0
	}
	h.start()
	s.do("send", futago.JobTask{Transfer: &futago.JobTransfer{Path: from + "/l*", Step: futago.JobSend}})
	if r := s.result("send"); r.End != futago.RunExited || r.ExitCode != 0 || !strings.HasSuffix(string(r.Stdout.Tail), from+"/large\n") {
		t.Fatalf("%+v", r)
	}
	fetch := func(run, dir string) futago.RunResult {
		t.Helper()
		s.do(run, futago.JobTask{Transfer: &futago.JobTransfer{Directory: dir, User: "nobody", Step: futago.JobReceive}})
		return s.result(run)
	}
	link := filepath.Join(to, "link") // as that user could make one
	if err := os.Symlink(from, link); err != nil {
		t.Fatal(err)
	}
	if r := fetch("hostile", link); r.ExitCode != -1 || !strings.Contains(r.Detail, "permission denied") {
		t.Errorf("%+v", r)
	}
	small := t.TempDir()
	if err := syscall.Mount("tmpfs", small, "tmpfs", 0, "size=256k,mode=777"); err != nil {
		t.Logf("no small file system can be mounted here: %v", err)
	} else {
		r := fetch("full", small)
		left, err := os.ReadDir(small)
		if r.ExitCode != -1 || !strings.Contains(r.Detail, "no space on this host") || !strings.Contains(r.Detail, "free up space") || len(left) > 0 || err != nil {
			t.Errorf("%+v, %v, %v", r, left, err)
		}
		if err := syscall.Unmount(small, syscall.MNT_DETACH); err != nil {
			t.Error(err)
		}
	}
	if err := os.Chown(to, 65534, 65534); err != nil {
		t.Fatal(err)
	}
	if r := fetch("receive", to); r.ExitCode != 0 {
		t.Fatalf("%+v", r)
	}
	info, err := os.Stat(to + "/large")
	if err != nil {
		t.Fatal(err)
	}
	b, err := os.ReadFile(to + "/large")
	if owner := info.Sys().(*syscall.Stat_t).Uid; owner != 65534 || info.Mode() != 0o604 || !bytes.Equal(b, large) || err != nil {
		t.Errorf("%v of %d, %d bytes, %v", info.Mode(), owner, len(b), err)
	}
}
