# A Sidekiq application with the default retries. Run directly, it is the producer. The worker loads this file too.
# A request can have the `seconds` that each job takes.
require "json"
require "sidekiq"

ENV["REDIS_URL"] = "redis://127.0.0.1:#{ENV.fetch("PORT")}"

def log(event, queue, id)
  File.write("log", "#{Time.now.to_f} #{event} #{queue} #{id} 0\n", mode: "a")
end

class SendMail
  include Sidekiq::Worker
  attr_accessor :earlier_attempts

  def perform(queue, id, failures, seconds)
    sleep seconds + 1 / ENV.fetch("RATE").to_f
    raise "smtp.example.org:587 refused the connection" if File.exist?("broken") && rand < File.read("broken").to_f
    raise "HTTP 503 from api.example.org" if earlier_attempts < failures
    log("succeeded", queue, id)
  rescue RuntimeError
    log("failed", queue, id)
    raise
  end
end

# Only middleware can see how often a job has been retried.
class CountAttempts
  def call(worker, job, _queue)
    worker.earlier_attempts = job.fetch("retry_count", -1) + 1
    yield
  end
end

Sidekiq.configure_server do |config|
  config.server_middleware { |chain| chain.add(CountAttempts) }
end

if $PROGRAM_NAME == __FILE__
  puts "Sidekiq #{Sidekiq::VERSION}"
  $stdout.flush
  # The driver reads only the first line, so the library's warnings must not fill the pipe.
  $stdout.reopen($stderr)
  $stdin.each_line do |line|
    request = JSON.parse(line)
    queue = request["queue"]
    request["jobs"].each do |job|
      SendMail.set(queue: queue).perform_async(queue, job["id"], job["failures"], request.fetch("seconds", 0))
      log("added", queue, job["id"])
    end
  end
end
