package alertfact

import "github.com/futago/futago/internal/fact"

// The parts of network devices.
var (
	LinkUp = fact.Declare(fact.Kind{
		Code: "link-up", Params: "port",
		English:  "the link of {port} is up",
		Japanese: "{port} のリンクはアップしています",
	})
	OffBattery = fact.Declare(fact.Kind{
		Code:     "off-battery",
		English:  "the UPS no longer runs on battery",
		Japanese: "UPS はバッテリー運転を終了しました",
	})
	NeighbourUp = fact.Declare(fact.Kind{
		Code: "neighbour-up", Params: "protocol neighbour",
		English:  "the {protocol} neighbour {neighbour} is up again",
		Japanese: "{protocol} ネイバー {neighbour} は復旧しました",
	})
	RunsAfterRestart = fact.Declare(fact.Kind{
		Code:     "runs-after-restart",
		English:  "the device is running normally after the restart",
		Japanese: "機器は再起動後、正常に稼働しています",
	})
	TestsBattery = fact.Declare(fact.Kind{
		Code:     "tests-battery",
		English:  "the UPS tests its battery",
		Japanese: "UPS はバッテリーのテスト中です",
	})
	PartHealthy = fact.Declare(fact.Kind{
		Code:     "part-healthy",
		English:  "the device reports that the part is healthy",
		Japanese: "機器は部品が正常であると報告しています",
	})
	PortShutDown = fact.Declare(fact.Kind{
		Code: "port-shut-down", Params: "port",
		English:  "an administrator has shut down {port}",
		Japanese: "{port} は管理者によって停止されました",
	})
	PollContradicted = fact.Declare(fact.Kind{
		Code:     "poll-contradicted",
		English:  "an event has just reported another state than the poll; waiting for the next poll",
		Japanese: "直前のイベントとポーリングの結果が異なります。次のポーリングを待っています",
	})
	QuietLinkDown = fact.Declare(fact.Kind{
		Code: "quiet-link-down", Params: "said",
		English:  "{said}; a lost link raises no alert on this port",
		Japanese: "{said}。このポートではリンクダウンはアラートになりません",
	})
	PortVanished = fact.Declare(fact.Kind{
		Code:     "port-vanished",
		English:  "the device no longer lists this port; resolve the alert if that is intended",
		Japanese: "機器がこのポートを報告しなくなりました。意図した変更であればアラートを解決してください",
	})
	PortsVanished = fact.Declare(fact.Kind{
		Code: "ports-vanished", Params: "count ports",
		English:        "the device no longer lists {count} of the ports that were in use: {ports}",
		Advice:         "check their stack member or line card, or resolve the alert if it was removed",
		Japanese:       "使用されていた {count} 個のポートを機器が報告しなくなりました: {ports}",
		JapaneseAdvice: "スタックメンバーまたはラインカードを確認してください。取り外した場合はアラートを解決してください",
	})
	PortsReturned = fact.Declare(fact.Kind{
		Code:     "ports-returned",
		English:  "the device lists all its ports again",
		Japanese: "機器は再びすべてのポートを報告しています",
	})
	SpeedDisproved = fact.Declare(fact.Kind{
		Code: "speed-disproved", Params: "speed",
		English:  "its usage is unknown, because traffic has repeatedly exceeded its reported speed of {speed}",
		Japanese: "トラフィックが報告された速度 {speed} を繰り返し超えたため、使用率は不明です",
	})
	SNMPUserRejected = fact.Declare(fact.Kind{
		Code: "snmp-user-rejected", Params: "user field credential",
		English:        "the device rejects the SNMPv3 user {user}[ of credential {credential}]",
		Advice:         "compare its name, its protocols and the passphrase {field} with the device's settings",
		Japanese:       "機器が[認証情報 {credential} の] SNMPv3 ユーザー {user} を拒否しました",
		JapaneseAdvice: "ユーザー名、プロトコル、パスフレーズ {field} を機器の設定と比較してください",
	})
	DeviceFailedOver = fact.Declare(fact.Kind{
		Code: "device-failed-over", Params: "field had now",
		English:        "another member of the stack or pair has taken over: its {field} is {now}, and was {had}",
		Advice:         "check why the other member gave up; the node's checks continue",
		Japanese:       "スタックまたはペアの別のメンバーが引き継ぎました: {field} は {had} から {now} になりました",
		JapaneseAdvice: "元のメンバーが停止した原因を確認してください。ノードのチェックは継続します",
	})
)
