package node

import (
	"slices"
	"strings"
	"testing"

	"github.com/futago/futago/internal/futago"
)

func TestImportCSV_FullWidthHostName(t *testing.T) {
	e := Of(futago.Repository{}).Edit()
	if err := e.ImportCSV(strings.NewReader("id,platform,host_names\nx,linux,ｄｂ２\n")); err != nil {
		t.Fatal(err)
	}
	if c, err := e.Change(); err != nil || !slices.Equal(c.Nodes[0].HostNames, []string{"db2"}) {
		t.Errorf("got %+v, %v", c, err)
	}
}
