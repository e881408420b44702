package alertfact

import "github.com/futago/futago/internal/fact"

// The alerts of the load balancer.
var (
	ServerDown = fact.Declare(fact.Kind{
		Code: "real-server-down", Params: "server service result",
		English:  "real server {server} of {service} is unhealthy: {result}",
		Japanese: "{service} の実サーバー {server} が異常です: {result}",
	})
	ServerUp = fact.Declare(fact.Kind{
		Code:     "real-server-up",
		English:  "the real server is healthy or drained",
		Japanese: "実サーバーは正常か、切り離されています",
	})
	ServiceDown = fact.Declare(fact.Kind{
		Code: "virtual-service-down", Params: "service selector",
		English:  "virtual service {service} ({selector}) has no available real server",
		See:      "futago lb check {service}",
		Japanese: "仮想サービス {service}（{selector}）に使用できる実サーバーがありません",
	})
	ServiceUp = fact.Declare(fact.Kind{
		Code:     "virtual-service-up",
		English:  "the virtual service has a real server again",
		Japanese: "仮想サービスの実サーバーが復旧しました",
	})
	NoWarnings = fact.Declare(fact.Kind{
		Code:     "virtual-service-no-warnings",
		English:  "the virtual service has no warnings",
		Japanese: "仮想サービスに警告はありません",
	})
	ServiceRemoved = fact.Declare(fact.Kind{
		Code:     "virtual-service-removed",
		English:  "the virtual service or real server is stopped or removed",
		Japanese: "仮想サービスまたは実サーバーが停止したか、削除されました",
	})
)
