package clusterfact

import "github.com/futago/futago/internal/fact"

// The facts about the data of earlier releases.
var (
	BelowFloor = fact.Declare(fact.Kind{
		Code: "below-floor", Params: "cause",
		English: "a cluster from before 0.8.0 cannot be upgraded while it runs, and {cause}",
		Advice: "either stop every member, install this release on each and start them, " +
			"or install the earlier release here again, and upgrade to 0.8.0 first",
		Japanese: "0.8.0 より前のクラスターは稼働したままアップグレードできません（{cause}）",
		JapaneseAdvice: "すべてのメンバーを停止し、それぞれにこのリリースをインストールして起動してください。" +
			"または、このホストを以前のリリースに戻し、先に 0.8.0 へアップグレードしてください",
	})
	ReleaseUnknown = fact.Declare(fact.Kind{
		Code: "release-unknown", Params: "member",
		English:  "{@member} does not answer (if it is lost for good, run futago recover --lost)",
		Japanese: "{@member} が応答しません。復旧できない場合は futago recover --lost を実行してください",
	})
	LeaderIsOlder = fact.Declare(fact.Kind{
		Code: "leader-is-older", Params: "member version cause",
		English:        "{@member} leads, and its release {version} does not accept this request ({cause})",
		Advice:         "switch over to the upgraded manager, and send it again",
		Japanese:       "リーダーの {@member} はリリース {version} のため、このリクエストを受け付けません（{cause}）",
		JapaneseAdvice: "アップグレード済みのマネージャーに切り替えてから、もう一度送信してください",
	})
	MigrationFailed = fact.Declare(fact.Kind{
		Code: "migration-failed", Params: "step cause",
		English:        "the conversion of stored data has failed at the step {step}: {cause}",
		Advice:         "it is tried again each minute; if it keeps failing, collect a support bundle with futago diag",
		Japanese:       "保存データの変換がステップ {step} で失敗しました: {cause}",
		JapaneseAdvice: "1 分ごとに再試行します。失敗が続く場合は futago diag でサポートバンドルを採取してください",
	})
	Migrated = fact.Declare(fact.Kind{
		Code:     "migrated",
		English:  "the stored data is converted",
		Japanese: "保存データの変換が完了しました",
	})
)
