package nfs_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/probes/nfs"
)

func TestLook_Version4SetUps(t *testing.T) {
	r := serve(t)
	file := filepath.Join(r.lab.Host("server").Scratch(), "nfs-server", "ganesha.conf")
	original, err := os.ReadFile(file)
	r.must(err)
	check := func(name string) {
		p := r.Probe
		if err := r.look(p, patience); err != nil {
			t.Errorf("%s: %v", name, err)
		}
		p.Directory = "/export/other"
		err := r.look(p, patience)
		expect(t, err, nfs.StageMount, futago.CodeOf(err), "does not export")
	}
	for _, edits := range [][]string{
		{" Protocols = 3, 4", " Protocols = 4"},
		{"3, 4", "4", "Graceless", "Minor_Versions = 1; Graceless"},
		{"3, 4", "4", "Graceless", "Minor_Versions = 2; Graceless"},
	} {
		r.must(r.srv.NFS.Terminate())
		<-r.srv.NFS.Done()
		r.must(os.WriteFile(file, []byte(strings.NewReplacer(edits...).Replace(string(original))), 0o600))
		r.must(r.srv.Start(t.Context()))
		check(edits[len(edits)-1])
	}
	r.must(r.srv.PortMapper.Kill9())
	check("no port mapper")
}
