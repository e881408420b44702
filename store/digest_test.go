package store

import (
	"path/filepath"
	"testing"

	"github.com/futago/futago/store/internal/litedb"
)

func TestDigest_CoversEveryClassAndTable(t *testing.T) {
	c, err := litedb.Open(filepath.Join(t.TempDir(), "state.db"), litedb.Options{})
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	seen := map[[32]byte]string{}
	changed := func(what string, err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
		_, sum, err := digest(t.Context(), c)
		if err != nil || seen[sum] != "" {
			t.Errorf("after %s: same digest as after %q, error %v", what, seen[sum], err)
		}
		seen[sum] = what
	}
	changed("the schema", migrate(t.Context(), c, SchemaVersion, ""))
	for _, class := range []string{classTrigger, classTriggerAt, classFileMark, classGroup, classGroupState, classGroupHost, "a future class"} {
		changed(class, putDoc(c, class, "x", 1))
	}
	for _, sql := range []string{"CREATE TABLE future (a, b)", "INSERT INTO future VALUES (1, 'x')", "UPDATE future SET b = 'y'"} {
		changed(sql, c.Script(sql))
	}
}
