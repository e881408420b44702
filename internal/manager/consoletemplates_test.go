package manager_test

import (
	"testing"

	"github.com/futago/futago/internal/test/browsertest"
)

func TestConsoleUpdatesATemplate(t *testing.T) {
	c := newSingleHost(t, browsertest.New(t))
	c.admin.do(200, "PUT", "templates/own", `{"name":"own","monitors":[{"name":"one","tcp":{"port":9}}]}`)
	c.admin.do(200, "PUT", "nodes/n", `{"id":"n","platform":"other","addresses":["127.0.0.1"],"templates":{"own":{}}}`)
	c.admin.do(200, "PUT", "templates/own", `{"name":"own","monitors":[{"name":"one","tcp":{"port":9}},{"name":"two","tcp":{"port":10}}]}`)
	c.Open(c.base + "/nodes/n")
	c.See("#uses", "has a newer version")

	c.Open(c.base + "/config?kind=templates")
	c.Click("#template-updates button", "Review the update")
	c.See("#confirm", "Adds monitors/two")
	c.admin.do(404, "GET", "monitors/two", "")
	c.Click("#confirm button", "Yes")
	c.admin.awaitStatus(200, "monitors/two")
}
