package groupfact

import (
	"github.com/futago/futago/internal/fact"
)

// The link between the hosts' group services.
var (
	Unlinked = fact.Declare(fact.Kind{
		Code: "group-unlinked", Params: "host peer cause",
		English:        "host {host} cannot reach futago-groups on host {peer}, so its groups would stop while no manager leads: {cause}",
		Advice:         "open TCP port 7706 (that of cluster_listen plus 5, or of listen in groups.toml) between the hosts",
		Japanese:       "ホスト {host} からホスト {peer} の futago-groups に接続できないため、リーダーが不在になるとグループが停止します: {cause}",
		JapaneseAdvice: "ホスト間で TCP ポート 7706 (cluster_listen のポート + 5、または groups.toml の listen) を開放してください",
	})
	Linked = fact.Declare(fact.Kind{
		Code: "group-linked", Params: "host",
		English:  "host {host} reaches the other host's futago-groups",
		Japanese: "ホスト {host} から相手ホストの futago-groups に接続できます",
	})
	LinkUnneeded = fact.Declare(fact.Kind{
		Code: "group-link-unneeded", Params: "host",
		English:  "no group runs on host {host}",
		Japanese: "ホスト {host} で動作しているグループはありません",
	})
)
