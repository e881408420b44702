package compiled

import (
	"fmt"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"
)

var samples = []string{
	`Welcome`, `^[\pL\pN ]{1,200}$`, `^app1: user (?P<key>[\pL\pN]{1,64}) was locked out$`, `^\d+ ok$`, `(?i)^k{900}$`, `(a?){1000}`, `^a|b$`,
	`^(\p{Greek}|\p{Han}|\p{Latin}|\pN){1,50}$`, `^((((\pL)))){100}$`, `^\pL*\pN*\pP*\pS*$`, strings.Repeat(`\pL`, 300), `^` + strings.Repeat(`\b`, 400) + `\pL$`,
}

func heap() int64 {
	var m runtime.MemStats
	runtime.GC()
	runtime.ReadMemStats(&m)
	return int64(m.HeapAlloc)
}

func TestEstimateCoversMemory(t *testing.T) {
	for _, pattern := range samples {
		c, err := Estimate(pattern)
		if err != nil {
			t.Fatal(err)
		}
		for limit, compile := range map[int64]func(string) (any, error){
			c.Bytes:                 func(p string) (any, error) { return Regexp(p) },
			c.Bytes + c.OnePass + 1: func(p string) (any, error) { return regexp.Compile(p) },
		} {
			const copies = 8
			before, kept := heap(), make([]any, copies)
			for i := range kept {
				kept[i], _ = compile(pattern + strings.Repeat("(?i)", i))
			}
			if used := (heap() - before) / copies; used > limit+1024 {
				t.Errorf("%.50s takes %d bytes, estimated %d", pattern, used, limit)
			}
			runtime.KeepAlive(kept)
		}
	}
}

func TestCheck(t *testing.T) {
	for pattern, want := range map[string]string{
		samples[1]: "", samples[2]: "", `(`: "", `.{1,1000}`: "",
		strings.Repeat(`.{1000}`, 6): "steps", strings.Repeat(`(a?)`, 500): "memory", strings.Repeat(`\pL`, 2000): "memory", strings.Repeat("a", 20000): "longer",
	} {
		if err := Check(pattern); (err == nil) != (want == "") || !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%.40s: got %v, want %q", pattern, err, want)
		}
	}
	if c, _ := Estimate(samples[1]); c.Bytes > 128<<10 {
		t.Errorf("a line of letters costs %d bytes", c.Bytes)
	}
}

func TestSharedUntilUnused(t *testing.T) {
	var s shared[string, [64]byte]
	builds := 0
	build := func() (*[64]byte, error) { builds++; return new([64]byte), nil }
	a, _ := s.get("k", build)
	runtime.GC()
	if b, _ := s.get("k", build); a != b || builds != 1 {
		t.Fatalf("built %d times", builds)
	}
	for end, left := time.Now().Add(time.Minute), 1; left > 0; runtime.GC() {
		s.mu.Lock()
		left = len(s.values)
		s.mu.Unlock()
		if time.Now().After(end) {
			t.Fatal("an unused value is kept")
		}
	}
}

func FuzzRegexp(f *testing.F) {
	for _, pattern := range samples[:7] {
		f.Add(pattern, "app1: user é1 was locked out")
	}
	f.Fuzz(func(t *testing.T, pattern, text string) {
		if Check(pattern) != nil {
			return
		}
		got, err := Regexp(pattern)
		want, wantErr := regexp.Compile(pattern)
		if (err == nil) != (wantErr == nil) {
			t.Fatalf("got %v, want %v", err, wantErr)
		}
		if err == nil && !slices.Equal(got.FindStringSubmatchIndex(text), want.FindStringSubmatchIndex(text)) {
			t.Fatal("the matches differ")
		}
	})
}
