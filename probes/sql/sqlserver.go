package sql

import (
	"database/sql/driver"
	"errors"
	"net/url"
	"slices"

	mssql "github.com/microsoft/go-mssqldb"
	"github.com/microsoft/go-mssqldb/msdsn"

	"github.com/futago/futago/internal/monitoring/checks/sqlquery"
)

func init() {
	sqlquery.Drivers["sqlserver"] = sqlquery.Driver{Port: 1433, Connector: connector, Rejected: rejected}
}

func connector(q sqlquery.Query, server url.URL, dial sqlquery.Dialer) (driver.Connector, error) {
	c, err := msdsn.Parse(server.String())
	c.Database, c.Password = q.Database, q.Password
	if q.TLS != nil {
		c.Encryption, c.TLSConfig = msdsn.EncryptionRequired, q.TLS.Clone()
		c.TLSConfig.DynamicRecordSizingDisabled = true // one TLS record for each TDS packet
	}
	connector := mssql.NewConnectorConfig(c)
	connector.Dialer = dial
	return connector, err
}

// rejected knows the codes for an untrusted domain, and for a failed, locked or expired login.
func rejected(err error) bool {
	const noDatabase = 4060
	e, _ := errors.AsType[mssql.Error](err)
	return slices.Contains([]int32{18452, 18456, 18486, 18487}, e.Number) && !slices.ContainsFunc(e.All, func(e mssql.Error) bool { return e.Number == noDatabase })
}
