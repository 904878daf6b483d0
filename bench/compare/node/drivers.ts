import type { Driver, Job } from './driver.ts';
import { kafkajsDriver } from './kafkajs-driver.ts';
import { NatsDriver } from './nats-driver.ts';
import { platformaticDriver } from './platformatic-driver.ts';

export function driverOf(job: Job): Driver {
  if (job.library === 'nats') return new NatsDriver(job);
  return job.library === 'platformatic' ? platformaticDriver(job) : kafkajsDriver(job);
}
