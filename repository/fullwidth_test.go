package repository

import (
	"slices"
	"strings"
	"testing"

	"github.com/futago/futago"
)

func TestImportCSV_FullWidthHostName(t *testing.T) {
	e := Of(futago.Repository{}).Edit()
	if err := e.ImportCSV(strings.NewReader("id,platform,host_names\nx,linux,ｄｂ２\n")); err != nil {
		t.Fatal(err)
	}
	if n, _ := e.Node("x"); !slices.Equal(n.HostNames, []string{"db2"}) {
		t.Errorf("got %q", n.HostNames)
	}
}
