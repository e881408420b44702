package backup_test

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"errors"
	"io"
	"math/rand/v2"
	"os/exec"
	"strings"
	"testing"
	"testing/iotest"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/recovery/backup"
)

const passphrase = "correct horse battery"

// make writes a backup of a database of n bytes.
func makeBackup(t testing.TB, n int, keys []byte) (file, database []byte, m backup.Manifest) {
	t.Helper()
	r := rand.NewChaCha8([32]byte{1})
	database = make([]byte, n)
	_, _ = r.Read(database)
	m = backup.Manifest{
		Format: 1, ClusterName: "plant1", ClusterID: "6f1d", ThirdVote: "register", Version: "1.0", MadeBy: "b",
		MadeAt: time.Date(2026, 11, 22, 3, 0, 0, 0, time.UTC), Entry: 41, Term: 3, Hash: "ab", DatabaseBytes: int64(n),
		Users: []backup.User{{Name: "mai", Role: futago.RoleAdmin}}, Directories: []string{"00"}, Keys: keys != nil,
	}
	var b bytes.Buffer
	w, err := backup.NewWriter(&b, m, keys)
	if err == nil {
		_, err = w.Write(database)
	}
	if err == nil {
		err = w.Close()
	}
	if err != nil {
		t.Fatal(err)
	}
	return b.Bytes(), database, m
}

func TestRoundTrip(t *testing.T) {
	for _, keys := range [][]byte{nil, []byte("sealed")} {
		file, database, m := makeBackup(t, 300_000, keys)
		r, err := backup.NewReader(bytes.NewReader(file))
		if err != nil {
			t.Fatal(err)
		}
		if diff := cmp.Diff(m, r.Manifest()); diff != "" {
			t.Error(diff)
		}
		var got bytes.Buffer
		if err := r.Database(&got); err != nil || !bytes.Equal(got.Bytes(), database) || !bytes.Equal(r.Keys(), keys) {
			t.Errorf("read %d bytes, keys %q: %v", got.Len(), r.Keys(), err)
		}
	}
	if got := (backup.Manifest{ClusterName: "plant1", MadeAt: time.Unix(0, 0)}).FileName(); got != "futago-plant1-19700101T000000Z.tar.gz" {
		t.Error(got)
	}
}

// TestTools opens a backup as somebody would who has no Futago.
func TestTools(t *testing.T) {
	file, _, _ := makeBackup(t, 100_000, []byte("sealed"))
	cmd := exec.CommandContext(t.Context(), "sh", "-c", "tar xz && sha256sum -c SHA256SUMS")
	cmd.Dir, cmd.Stdin = t.TempDir(), bytes.NewReader(file)
	out, err := cmd.CombinedOutput()
	if err != nil || strings.Count(string(out), ": OK") != 3 {
		t.Errorf("%v: %s", err, out)
	}
}

// TestVerify_Damage cuts and changes a backup everywhere.
func TestVerify_Damage(t *testing.T) {
	file, _, _ := makeBackup(t, 3000, []byte("sealed"))
	if _, err := backup.Verify(bytes.NewReader(file)); err != nil {
		t.Fatal(err)
	}
	for i := range file {
		if _, err := backup.Verify(bytes.NewReader(file[:i])); futago.CodeOf(err) != futago.CodeCorrupt || strings.Contains(err.Error(), "trailing") {
			t.Fatalf("cut at byte %d: %v", i, err)
		}
		bad := bytes.Clone(file)
		bad[i] ^= 0x40
		_, err := backup.Verify(bytes.NewReader(bad))
		// Bits of gzip's header and between two of its blocks mean nothing.
		if err == nil && bytes.Equal(unzip(t, bad), unzip(t, file)) {
			continue
		}
		if futago.CodeOf(err) != futago.CodeCorrupt {
			t.Fatalf("changed at byte %d: %v", i, err)
		}
	}
}

func unzip(t *testing.T, file []byte) []byte {
	t.Helper()
	z, err := gzip.NewReader(bytes.NewReader(file))
	if err != nil {
		t.Fatal(err)
	}
	b, err := io.ReadAll(z)
	if err != nil {
		t.Fatal(err)
	}
	return b
}

// TestVerify_Unfinished is a backup whose writer gave up in good order.
func TestVerify_Unfinished(t *testing.T) {
	var b bytes.Buffer
	w, err := backup.NewWriter(&b, backup.Manifest{DatabaseBytes: 100}, nil)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := w.Write(make([]byte, 99)); err != nil {
		t.Fatal(err)
	}
	if err := w.Close(); err == nil {
		t.Error("a database that is too short was closed")
	}
	if _, err := w.Write(make([]byte, 2)); !errors.Is(err, tar.ErrWriteTooLong) {
		t.Errorf("a database that is too long: %v", err)
	}
	if _, err := backup.Verify(&b); futago.CodeOf(err) != futago.CodeCorrupt {
		t.Errorf("the part: %v", err)
	}
}

func TestVerify_Others(t *testing.T) {
	archive := func(name, text string) io.Reader {
		var b bytes.Buffer
		z := gzip.NewWriter(&b)
		w := tar.NewWriter(z)
		err := w.WriteHeader(&tar.Header{Name: name, Size: int64(len(text)), Mode: 0o600})
		_, err2 := io.WriteString(w, text)
		if err := errors.Join(err, err2, w.Close(), z.Close()); err != nil {
			t.Fatal(err)
		}
		return &b
	}
	for name, c := range map[string]struct {
		r    io.Reader
		want futago.Code
	}{
		"empty":     {strings.NewReader(""), futago.CodeCorrupt},
		"text":      {strings.NewReader("hello"), futago.CodeCorrupt},
		"a tarball": {archive("x", "y"), futago.CodeCorrupt},
		"no JSON":   {archive("manifest.json", "y"), futago.CodeCorrupt},
		"other":     {archive("manifest.json", "{}"), futago.CodeCorrupt},
		"newer":     {archive("manifest.json", `{"format":2,"users":"all"}`), futago.CodeIncompatible},
	} {
		if _, err := backup.Verify(c.r); futago.CodeOf(err) != c.want {
			t.Errorf("%s: %v", name, err)
		}
	}
	// A source or a destination that fails is not a damaged backup.
	file, _, _ := makeBackup(t, 100_000, nil)
	sick := errors.New("sick")
	if _, err := backup.Verify(io.MultiReader(bytes.NewReader(file[:50_000]), iotest.ErrReader(sick))); !errors.Is(err, sick) {
		t.Errorf("a failing source: %v", err)
	}
	r, err := backup.NewReader(bytes.NewReader(file))
	if err != nil {
		t.Fatal(err)
	}
	if err := r.Database(failing{sick}); !errors.Is(err, sick) || futago.CodeOf(err) == futago.CodeCorrupt {
		t.Errorf("a failing destination: %v", err)
	}
}

type failing struct{ err error }

func (f failing) Write([]byte) (int, error) { return 0, f.err }

func TestKeys(t *testing.T) {
	ctx := t.Context()
	sealed, err := backup.SealKeys(ctx, passphrase, "c1", []byte("secret"))
	if err != nil || bytes.Contains(sealed, []byte("secret")) {
		t.Fatalf("%s, %v", sealed, err)
	}
	got, err := backup.OpenKeys(ctx, passphrase, "c1", sealed)
	if err != nil || string(got) != "secret" {
		t.Errorf("%q, %v", got, err)
	}
	for name, c := range map[string]struct {
		passphrase, cluster string
		sealed              []byte
		want                futago.Code
	}{
		"wrong passphrase": {passphrase + "x", "c1", sealed, futago.CodeUnauthorized},
		"other cluster":    {passphrase, "c2", sealed, futago.CodeUnauthorized},
		"damaged":          {passphrase, "c1", sealed[:30], futago.CodeCorrupt},
		"other cipher":     {passphrase, "c1", bytes.Replace(sealed, []byte("AES-256"), []byte("AES-512"), 1), futago.CodeIncompatible},
	} {
		if _, err := backup.OpenKeys(ctx, c.passphrase, c.cluster, c.sealed); futago.CodeOf(err) != c.want {
			t.Errorf("%s: %v", name, err)
		}
	}
	if _, err := backup.SealKeys(ctx, "short", "c1", nil); futago.CodeOf(err) != futago.CodeInvalid {
		t.Errorf("a short passphrase: %v", err)
	}
}

func BenchmarkWriter(b *testing.B) {
	r := rand.NewChaCha8([32]byte{1})
	// Half of it random, half of it text: near to what a database compresses to.
	page := make([]byte, 1<<20)
	for i := 0; i < len(page); i += 64 {
		_, _ = r.Read(page[i : i+24])
		copy(page[i+24:i+64], "interface eth0 changed state, counter 12")
	}
	w, err := backup.NewWriter(io.Discard, backup.Manifest{DatabaseBytes: 1 << 60}, nil)
	if err != nil {
		b.Fatal(err)
	}
	b.SetBytes(int64(len(page)))
	for b.Loop() {
		if _, err := w.Write(page); err != nil {
			b.Fatal(err)
		}
	}
}
