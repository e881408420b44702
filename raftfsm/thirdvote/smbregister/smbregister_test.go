package smbregister

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/futago/futago/integration/samba"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/test/tier"
	"github.com/futago/futago/raftfsm/thirdvote/register"
	"github.com/futago/futago/raftfsm/thirdvote/register/registertest"
)

func TestRegister_ClearErrors(t *testing.T) {
	s := serve(t, samba.Options{})
	_, old := created(t, s, "reg")
	for name, c := range map[string]struct {
		change func(*Options)
		code   futago.Code
		read   error
	}{
		"wrong password": {func(o *Options) { o.Password = "other" }, futago.CodeUnauthorized, register.ErrUnavailable},
		"unknown user":   {func(o *Options) { o.Address.User = "nobody-here" }, futago.CodeUnauthorized, register.ErrUnavailable},
		"no such share":  {func(o *Options) { o.Address.Share = "other" }, futago.CodeNotFound, register.ErrUnavailable},
		"read-only":      {func(o *Options) { o.Address.Share = samba.ReadOnly }, futago.CodeForbidden, register.ErrUnavailable},
		"no directory":   {func(o *Options) { o.Address.Dir = "other/reg" }, "", register.ErrMissing},
	} {
		t.Run(name, func(t *testing.T) {
			o := at(s.Addr.String(), "reg")
			c.change(&o)
			r := open(t, o)
			_, err := r.Read(t.Context())
			registertest.WantKind(t, "read", err, c.read)
			if e, ok := errors.AsType[*futago.Error](err); c.code != "" && (!ok || e.Code != c.code || e.Action == "") {
				t.Errorf("read: want %s and what to do, got %+v", c.code, e)
			}
			if strings.Contains(err.Error(), o.Password) {
				t.Error("the password shows in an error")
			}
			t.Log(err)
			_, err = r.CompareAndSet(t.Context(), old, registertest.After(old))
			registertest.WantKind(t, "write", err, c.read)
		})
	}
}

// Directory services lock accounts that knock with a wrong password.
func TestRegister_WrongPassword_KnocksOnce(t *testing.T) {
	s := serve(t, samba.Options{})
	p := newProxy(t, s.Addr.String())
	o := at(p.host(), "reg")
	o.Password = "other"
	r := open(t, o)
	for range 5 {
		_, err := r.Read(t.Context())
		if futago.CodeOf(err) != futago.CodeUnauthorized {
			t.Fatal(err)
		}
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if n := len(p.conns) / 2; n != 1 {
		t.Errorf("%d attempts", n)
	}
}

func TestRegister_FullShare(t *testing.T) {
	tier.Lab(t)
	files := t.TempDir()
	if err := unix.Mount("none", files, "tmpfs", 0, "size=256k"); err != nil {
		t.Skip("no file system to fill: ", err)
	}
	t.Cleanup(func() {
		if err := unix.Unmount(files, unix.MNT_DETACH); err != nil {
			t.Error(err)
		}
	})
	s := serve(t, samba.Options{Files: files})
	r, old := created(t, s, "reg")
	r.tasks.Wait() // the background cleanup would free a block after the share is filled
	filler := filepath.Join(files, "filler")
	if err := os.WriteFile(filler, make([]byte, 1<<20), 0o600); err == nil {
		t.Fatal("it holds everything")
	}
	_, err := r.CompareAndSet(t.Context(), old, registertest.After(old))
	registertest.WantKind(t, "write", err, register.ErrUnavailable)
	if futago.CodeOf(err) != futago.CodeStorageFull {
		t.Errorf("code %q: %v", futago.CodeOf(err), err)
	}
	t.Log(err)
	if got := registertest.MustRead(t, r); got != old {
		t.Errorf("read %v", got)
	}
	if err := os.Remove(filler); err != nil {
		t.Fatal(err)
	}
	if _, err := r.CompareAndSet(t.Context(), old, registertest.After(old)); err != nil {
		t.Error(err)
	}
}

// A server that replaces a directory when it is asked to is found out before
// anything depends on it. Here somebody empties the one that is there, which is
// then replaced.
func TestRegister_UnfitServer(t *testing.T) {
	s := serve(t, samba.Options{})
	p := newProxy(t, s.Addr.String())
	r := open(t, at(p.host(), "reg"))
	p.set(hold, 0)
	sent := make(chan error)
	go func() {
		_, err := r.Create(t.Context(), registertest.First())
		sent <- err
	}()
	<-p.holds
	drafts, err := filepath.Glob(filepath.Join(s.Files, "reg", newPre+"1-*", fileName))
	if err != nil || len(drafts) != 1 {
		t.Fatal(drafts, err)
	}
	if err := os.Remove(drafts[0]); err != nil {
		t.Fatal(err)
	}
	p.release()
	err = <-sent
	registertest.WantKind(t, "create", err, register.ErrUnavailable)
	if futago.CodeOf(err) != futago.CodeIncompatible {
		t.Error(err)
	}
	_, err = r.Read(t.Context())
	registertest.WantKind(t, "read", err, register.ErrMissing)
}

// What others leave in the directory does not matter; a damaged record is named.
func TestRegister_ForeignAndDamaged(t *testing.T) {
	s := serve(t, samba.Options{})
	r, cur := created(t, s, "reg")
	for range 3 {
		var err error
		if cur, err = r.CompareAndSet(t.Context(), cur, registertest.After(cur)); err != nil {
			t.Fatal(err)
		}
	}
	dir := filepath.Join(s.Files, "reg")
	for _, name := range []string{"Thumbs.db", "version-99", "version-x", "new-98-ab"} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte("foreign"), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	for _, name := range []string{"~snapshot", "version-", "version-0", "version-7 (copy)", "new-97-ab"} {
		if err := os.Mkdir(filepath.Join(dir, name), 0o700); err != nil {
			t.Fatal(err)
		}
	}
	if got := registertest.MustRead(t, r); got != cur {
		t.Fatalf("read %v", got)
	}
	file := filepath.Join(dir, versionName(cur.Version), fileName)
	whole, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	flipped := append([]byte(nil), whole...)
	flipped[len(flipped)/2] ^= 1
	older, err := os.ReadFile(filepath.Join(dir, versionName(cur.Version-1), fileName))
	if err != nil {
		t.Fatal(err)
	}
	for name, content := range map[string][]byte{"empty": {}, "half": whole[:len(whole)/2], "a flipped bit": flipped, "an older one": older, "missing": nil} {
		if content == nil {
			err = os.Remove(file)
		} else {
			err = os.WriteFile(file, content, 0o600)
		}
		if err != nil {
			t.Fatal(err)
		}
		_, err := r.Read(t.Context())
		registertest.WantKind(t, name+": read", err, register.ErrUnavailable)
		if futago.CodeOf(err) != futago.CodeCorrupt || !strings.Contains(err.Error(), "reg/"+versionName(cur.Version)) {
			t.Errorf("%s: %v", name, err)
		}
		_, err = r.CompareAndSet(t.Context(), cur, registertest.After(cur))
		registertest.WantKind(t, name+": write", err, register.ErrUnavailable)
	}
	if err := os.WriteFile(file, whole, 0o600); err != nil {
		t.Fatal(err)
	}
	if _, err := r.CompareAndSet(t.Context(), cur, registertest.After(cur)); err != nil {
		t.Errorf("put back: %v", err)
	}
}

// A few versions stay, and no drafts.
func TestRegister_RemovesOldVersions(t *testing.T) {
	s := serve(t, samba.Options{})
	r, cur := created(t, s, "reg")
	for range 4 * keep {
		var err error
		if cur, err = r.CompareAndSet(t.Context(), cur, registertest.After(cur)); err != nil {
			t.Fatal(err)
		}
	}
	registertest.Eventually(t, "a few versions", func() bool { return len(names(t, s, "reg")) <= keep+1 })
	if err := r.Close(); err != nil {
		t.Fatal(err)
	}
	for _, name := range names(t, s, "reg") {
		if strings.HasPrefix(name, newPre) {
			t.Errorf("%s is left", name)
		}
	}
}

// A virus scanner that looks into each new file makes a server refuse to rename
// its directory for a moment.
func TestRegister_Scanner(t *testing.T) {
	s := serve(t, samba.Options{})
	r, cur := created(t, s, "reg")
	scanner := open(t, at(s.Addr.String(), "reg"))
	stop, seen := make(chan struct{}), make(chan int)
	go func() {
		n := 0
		defer func() { seen <- n }()
		for {
			select {
			case <-stop:
				return
			default:
			}
			session, _, err := scanner.take(t.Context())
			if err != nil {
				t.Error(err)
				return
			}
			entries, err := session.share.ReadDir("reg")
			for _, e := range entries {
				if !strings.HasPrefix(e.Name(), newPre) {
					continue
				}
				if f, err := session.share.Open(path("reg", e.Name(), fileName)); err == nil {
					n++
					_ = f.Close()
				}
			}
			scanner.give(session, err)
		}
	}()
	for range 100 {
		var err error
		if cur, err = r.CompareAndSet(t.Context(), cur, registertest.After(cur)); err != nil {
			t.Error(err)
			break
		}
	}
	close(stop)
	t.Logf("%d drafts were open for the scanner", <-seen)
}

func TestParseAddress(t *testing.T) {
	for text, want := range map[string]Address{
		"smb://futago@nas/witness/plant1":              {User: "futago", Host: "nas", Share: "witness", Dir: "plant1"},
		"smb://PLANT;futago@nas:4450/witness/a/b/":     {Domain: "PLANT", User: "futago", Host: "nas:4450", Share: "witness", Dir: "a/b"},
		"smb://futago@[fd77::a]/witness/two%20words":   {User: "futago", Host: "[fd77::a]", Share: "witness", Dir: "two words"},
		"smb://futago@[fd77::a]:445/witness/%E5%8F%8C": {User: "futago", Host: "[fd77::a]:445", Share: "witness", Dir: "双"},
	} {
		got, err := ParseAddress(text)
		if err != nil || got != want {
			t.Errorf("%s: %+v, %v", text, got, err)
		}
		if again, err := ParseAddress(got.String()); err != nil || again != got {
			t.Errorf("%s: written as %s", text, got)
		}
	}
	for _, text := range []string{
		"", "smb://", "http://u@nas/s/d", "smb://nas/s/d", "smb://u@nas/s", "smb://u@nas/", "smb://u:secret@nas/s/d",
		"smb://u@nas/s/a:b", "smb://u@nas/s/../d", "smb://u@nas/s/a//b", "smb://u@nas/s/d?x=1", "smb://u:secret@nas:x/s/d",
	} {
		_, err := ParseAddress(text)
		if futago.CodeOf(err) != futago.CodeInvalid {
			t.Errorf("%q: %v", text, err)
		} else if strings.Contains(err.Error(), "secret") {
			t.Errorf("the password shows: %v", err)
		}
	}
	if d := (Address{Host: "[fd77::a]"}).dial(); d != "[fd77::a]:445" {
		t.Error(d)
	}
}

func BenchmarkRegister(b *testing.B) {
	s := serve(b, samba.Options{})
	r, cur := created(b, s, "reg")
	b.Run("Read", func(b *testing.B) {
		for b.Loop() {
			if _, err := r.Read(b.Context()); err != nil {
				b.Fatal(err)
			}
		}
	})
	b.Run("CompareAndSet", func(b *testing.B) {
		for b.Loop() {
			var err error
			if cur, err = r.CompareAndSet(b.Context(), cur, registertest.After(cur)); err != nil {
				b.Fatal(err)
			}
		}
	})
}
