# Drives Sidekiq for JobDriver.cs, which describes the protocol. The worker process loads this file too.
require "json"
require "sidekiq"
require "sidekiq/api"

class SendMail
  include Sidekiq::Worker
  sidekiq_options queue: "mail", retry: 0, backtrace: true

  def perform(label, error)
    raise error if !error.empty? && File.exist?("broken")
    sleep 0.02 while label.start_with?("hold") && File.exist?("hold")
    File.write("runs", "#{label.partition("~").first}|#{error}\n", mode: "a")
  end
end

# The error names the backoff in seconds.
class Persistent < SendMail
  sidekiq_retry_in { |_count, error| error.message[/\d+/].to_i }
end

# A worker publishes its state only with a heartbeat, by default every 5 seconds.
if defined?(Sidekiq::Launcher::BEAT_PAUSE)
  Sidekiq::Launcher.send(:remove_const, :BEAT_PAUSE)
  Sidekiq::Launcher.const_set(:BEAT_PAUSE, 0.2)
end

if $PROGRAM_NAME == __FILE__
  ENV["REDIS_URL"] = "redis://127.0.0.1:#{ARGV[1]}"
  $stdout.sync = true
  worker = nil
  $stdin.each_line do |line|
    request = JSON.parse(line)
    reply =
      case request["command"]
      when "add"
        SendMail.perform_in(request["isDelayed"] ? 3600 : 0, request["label"], request["error"])
      when "soon"
        SendMail.perform_in(0.3, request["label"], request["error"])
      when "late"
        Sidekiq::Client.push("class" => SendMail, "args" => ["late", ""], "at" => request["due"])
      when "backoff"
        SendMail.set(retry: 1).perform_async(request["label"], request["error"])
      when "persistent"
        Persistent.set(retry: 1000).perform_async("persistent", "down for #{request["seconds"]} s")
      when "counts"
        {
          ready: Sidekiq::Queue.new("mail").size, delayed: Sidekiq::ScheduledSet.new.size, active: Sidekiq::WorkSet.new.size,
          failed: Sidekiq::DeadSet.new.size, workers: Sidekiq::ProcessSet.new.size
        }
      when "queues"
        Sidekiq::Queue.all.map(&:name)
      when "retries"
        Sidekiq::RetrySet.new.map(&:jid)
      when "dead"
        Sidekiq::DeadSet.new.map { |job| {id: job.jid, error: job["error_message"], age: Time.now - job.at} }
      when "revive"
        Sidekiq::DeadSet.new.retry_all
      when "quieted"
        Sidekiq::ProcessSet.new.count(&:stopping?)
      when "start"
        queues = request.fetch("queues", ["mail"]).flat_map { |name| ["-q", name] }
        worker = spawn("sidekiq", "-r", File.expand_path(__FILE__), *queues, "-c", "2", in: File::NULL, out: :err)
      when "quiet"
        Process.kill("TSTP", worker)
      when "stop"
        Process.kill("TERM", worker)
        Process.wait(worker)
      end
    puts "reply #{JSON.generate(reply)}"
  end
end
