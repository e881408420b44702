"use strict";
// The Japanese of the texts that scripts write. {} stands for a value.
window.translations = {
  "times in {}": "時刻: {}", "Pause": "一時停止", "Resume": "再開", "paused": "一時停止中", "live": "ライブ",
  "Drag across a graph to zoom.": "グラフをドラッグすると拡大します。",
  "No samples in this range. Monitors and numeric custom traps produce them.": "この期間のデータはありません。監視と数値のカスタムトラップが記録されます。",
  "{} more series are not shown; choose a monitor above.": "ほかに {} 系列あります。上の一覧で監視を選んでください。",
  "The graphs could not be loaded: {}.": "グラフを読み込めませんでした: {}",
  "Add": "追加", "Remove": "削除", "Remove {}?": "{} を削除しますか？", "such as {}": "例: {}",
  "Working…": "処理中…", "Save": "保存", "Test": "テスト", "Cancel": "キャンセル", "Saved {}.": "{} を保存しました。", "Removed {}.": "{} を削除しました。",
  "Template": "テンプレート", "Node or scope": "ノード/スコープ", "Apply": "適用", "Added {} monitors.": "監視を {} 件追加しました。",
  "{} is monitored as {}.": "{} を {} として監視します。", "Replace its monitors": "既存の監視を置き換える", "Next starts: {}.": "次回の起動: {}",
  "Name": "名前", "Description": "説明", "Settings": "設定",
  "{} of the newest {} events match.": "{} 件が一致しました（最新 {} 件中）。", "alert {}": "アラート {}",
  "Remove this entry of {}": "{} のこの項目を削除", "Add to {}": "{} に追加", "time": "時刻", "value": "値", "min": "最小", "max": "最大", "the time range is not valid": "期間が正しくありません",
  "critical": "危険", "warning": "警告", "unknown": "不明", "ok": "正常", "removed": "削除済み",
  "calendar": "カレンダー", "certificate": "証明書", "channel": "通知チャネル", "dependency": "依存関係", "destination": "転送先", "directory": "ディレクトリ",
  "fence-device": "フェンスデバイス", "backup-schedule": "バックアップスケジュール", "guest": "ゲスト", "monitor": "監視", "node": "ノード", "retention": "保持ポリシー", "role": "ロール", "route": "通知ルート", "rule": "ルール",
  "scope": "スコープ", "silence": "通知抑止", "trigger": "トリガー", "user": "ユーザー",
};
